package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies the documents of one collection from the old node to the new one in batches for {@code
 * defradb migrate}, then verifies that both nodes have equal documents.
 */
final class CollectionMove {
  private static final int MOVED_AT_ONCE = 500;

  /** The batch size of comparisons: values may be large. */
  private static final int COMPARED_AT_ONCE = 100;

  private final CollectionInfo collection;
  private final NodeApi source;
  private final DocumentStates old;
  private final DocumentStates target;
  private final DocumentTransfer transfer;
  private final Progress progress;
  private final Findings findings;

  CollectionMove(
      CollectionInfo collection,
      NodeApi source,
      NodeApi target,
      DocumentTransfer transfer,
      Progress progress,
      Findings findings) {
    this.collection = collection;
    this.source = source;
    this.old = new DocumentStates(source, collection);
    this.target = new DocumentStates(target, collection);
    this.transfer = transfer;
    this.progress = progress;
    this.findings = findings;
  }

  /** Fetches missing documents. {@link #compare} finds those that could not be fetched. */
  void move() throws IOException {
    long seen = 0;
    long fetched = 0;
    try (var docIds = new DocIdReader(source, collection.name())) {
      for (List<String> some = docIds.next(MOVED_AT_ONCE);
          !some.isEmpty();
          some = docIds.next(MOVED_AT_ONCE)) {
        Map<String, List<Head>> missing = new LinkedHashMap<>(old.heads(some));
        target.heads(some).forEach((docId, heads) -> missing.remove(docId, heads));
        if (!missing.isEmpty()) {
          transfer.fetch(collection, missing);
        }
        seen += some.size();
        fetched += missing.size();
        progress.sometimes(counted("documents", seen, "fetched", fetched));
      }
    }
    progress.print(counted("documents", seen, "fetched", fetched));
  }

  /**
   * Compares DocIDs, heads and values. A document that changed on the old node meanwhile is fetched
   * again first.
   *
   * @return the number of equal documents
   */
  long compare() throws IOException {
    long seen = 0;
    long equal = 0;
    try (var docIds = new DocIdReader(source, collection.name())) {
      for (List<String> some = docIds.next(COMPARED_AT_ONCE);
          !some.isEmpty();
          some = docIds.next(COMPARED_AT_ONCE)) {
        seen += some.size();
        equal += compare(some);
        progress.sometimes(counted("compared", seen, "equal", equal));
      }
    }
    progress.print(counted("compared", seen, "equal", equal));
    return equal;
  }

  private String counted(String all, long allCount, String some, long someCount) {
    return String.format("%s: %,d %s, %,d %s", collection.name(), allCount, all, someCount, some);
  }

  /**
   * Compares a batch, and splits it after a failure: the response may be too large, or a single
   * document may cause the failure.
   */
  private long compare(List<String> docIds) throws IOException {
    try {
      return compareAtOnce(docIds);
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.UNAVAILABLE) {
        throw failure;
      }
      if (docIds.size() == 1) {
        findings.differs(collection.name(), docIds.get(0), "not compared: " + failure.getMessage());
        return 0;
      }
      int half = docIds.size() / 2;
      return compare(docIds.subList(0, half)) + compare(docIds.subList(half, docIds.size()));
    }
  }

  private long compareAtOnce(List<String> docIds) throws IOException {
    Map<String, JsonNode> expected = old.documents(docIds);
    Map<String, JsonNode> found = target.documents(docIds);
    Map<String, List<Head>> different = new LinkedHashMap<>();
    for (String docId : docIds) {
      if (!Objects.equals(expected.get(docId), found.get(docId))) {
        different.put(docId, List.of());
      }
    }
    if (different.isEmpty()) {
      return docIds.size();
    }
    List<String> again = List.copyOf(different.keySet());
    different.putAll(old.heads(again));
    Map<String, String> problems = transfer.fetch(collection, different);
    Map<String, JsonNode> expectedNow = old.documents(again);
    Map<String, JsonNode> foundNow = target.documents(again);
    int equal = docIds.size() - again.size();
    for (String docId : again) {
      JsonNode atSource = expectedNow.get(docId);
      JsonNode now = foundNow.get(docId);
      if (Objects.equals(atSource, now)) {
        equal++;
      } else {
        JsonNode fetched = NodeApi.JSON.valueToTree(different.get(docId));
        findings.differs(
            collection.name(), docId, reason(problems.get(docId), fetched, atSource, now));
      }
    }
    return equal;
  }

  /**
   * Explains a difference.
   *
   * @param problem the reason why the last fetch failed; {@code null} = the new node applied it
   * @param fetched the heads of that fetch
   */
  private static String reason(
      @Nullable String problem,
      JsonNode fetched,
      @Nullable JsonNode atSource,
      @Nullable JsonNode target) {
    if (problem != null) {
      return problem;
    }
    if (target == null || atSource == null) {
      return atSource == null ? "the old node does not show it" : "the new node does not show it";
    }
    JsonNode heads = atSource.path("_heads");
    if (heads.equals(target.path("_heads"))) {
      return "other values";
    }
    return "changed on one of the nodes since it was fetched: "
        + (heads.equals(fetched)
            ? "on the new one, which has all commits of the old one"
            : "on the old one, so run this command again");
  }
}
