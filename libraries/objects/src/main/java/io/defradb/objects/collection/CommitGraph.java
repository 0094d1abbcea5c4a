package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the commits of one document on demand, and finds their common ancestors. For one thread.
 */
final class CommitGraph {
  private static final String FIELDS = " { cid height links { cid name } }";
  private static final int COMMITS_MAX = 100_000;

  private final Requests requests;
  private final String docId;
  private final Map<String, Commit> commits = new HashMap<>();

  /**
   * A commit of the document, or of one field.
   *
   * @param fields the CID of the commit of each field that it writes
   */
  record Commit(String cid, long height, List<String> parents, Map<String, String> fields) {
    static final Comparator<Commit> NEWEST_FIRST =
        Comparator.comparingLong(Commit::height).reversed().thenComparing(Commit::cid);
  }

  /** Signals that a needed commit was removed, or that the history is too long. */
  static final class IncompleteException extends DefraException {
    private static final long serialVersionUID = 1L;

    IncompleteException() {
      super(ErrorCode.BLOCK_NOT_FOUND, "the history of the document is incomplete");
    }
  }

  CommitGraph(DocumentStore store, String docId) {
    this.requests = new Requests(store);
    this.docId = Requests.quoted(docId);
  }

  /** Returns the heads of a field, or of the document for {@code _C}. */
  List<Commit> heads(String field) {
    return select("latestCommits(docID: " + docId + ", fieldName: \"" + field + "\")" + FIELDS)
        .stream()
        .map(this::add)
        .toList();
  }

  Commit get(String cid) {
    if (!commits.containsKey(cid) && commits.size() < COMMITS_MAX) {
      selectIfStored("commits(cid: \"" + cid + "\", depth: 16)" + FIELDS).forEach(this::add);
    }
    return Optional.ofNullable(commits.get(cid)).orElseThrow(IncompleteException::new);
  }

  /** Returns the CBOR that a field's commit has written. */
  byte[] data(Commit commit) {
    return Base64.getDecoder()
        .decode(
            selectIfStored("commits(cid: \"" + commit.cid + "\", depth: 1) { delta }").stream()
                .findFirst()
                .map(it -> (String) it.get("delta"))
                .orElseThrow(IncompleteException::new));
  }

  /** Returns the document as of one of its commits. */
  Row state(Commit commit, String collection, Map<String, FieldKind> fields) {
    return selectIfStored(
            "%s(docID: %s, cid: \"%s\") { _docID %s }"
                .formatted(collection, docId, commit.cid, String.join(" ", fields.keySet())))
        .stream()
        .findFirst()
        .map(it -> Row.of(it, fields))
        .orElseThrow(IncompleteException::new);
  }

  private List<Map<?, ?>> select(String selection) {
    return requests.select(List.of(selection)).getFirst();
  }

  private List<Map<?, ?>> selectIfStored(String selection) {
    try {
      return select(selection);
    } catch (DefraException failure) {
      if (failure.code().category().isRetryable()) {
        throw failure;
      }
      return List.of();
    }
  }

  private Commit add(Map<?, ?> json) {
    List<String> parents = new ArrayList<>();
    Map<String, String> fields = new TreeMap<>();
    for (Map<?, ?> link : Requests.objects(json, "links")) {
      if ("_head".equals(link.get("name"))) {
        parents.add(String.valueOf(link.get("cid")));
      } else {
        fields.put(String.valueOf(link.get("name")), String.valueOf(link.get("cid")));
      }
    }
    return commits.computeIfAbsent(
        String.valueOf(json.get("cid")),
        cid ->
            new Commit(cid, Long.parseLong(String.valueOf(json.get("height"))), parents, fields));
  }

  /** Returns the common ancestors that precede no other common ancestor, the newest first. */
  List<Commit> ancestors(Collection<Commit> left, Commit right) {
    int ofLeft = 1;
    int ofRight = 2;
    int covered = 4;
    TreeMap<Commit, Integer> open = new TreeMap<>(Commit.NEWEST_FIRST);
    left.forEach(it -> open.put(it, ofLeft));
    open.merge(right, ofRight, Integer::sum);
    List<Commit> found = new ArrayList<>();
    while (!open.isEmpty()) {
      Map.Entry<Commit, Integer> next = open.pollFirstEntry();
      int marks = next.getValue();
      if (marks == (ofLeft | ofRight)) {
        found.add(next.getKey());
        marks |= covered;
      }
      if (marks >= covered && open.values().stream().allMatch(it -> it >= covered)) {
        break;
      }
      for (String parent : next.getKey().parents) {
        open.merge(get(parent), marks, (one, other) -> one | other);
      }
    }
    return found;
  }

  /**
   * Returns whether one later commit follows all of some concurrent commits of the document or of a
   * field. It is false if the history does not tell.
   */
  boolean areFollowed(List<Commit> concurrent) {
    List<Commit> heads = heads("_C");
    try {
      return heads.size() == 1 || heads.stream().anyMatch(head -> follows(head, concurrent));
    } catch (IncompleteException unknown) {
      return false;
    }
  }

  private boolean follows(Commit head, List<Commit> earlier) {
    Set<String> missing = new HashSet<>();
    earlier.forEach(it -> missing.add(it.cid));
    long lowest = earlier.stream().mapToLong(Commit::height).min().orElse(0);
    Set<String> reached = new HashSet<>();
    Deque<Commit> open = new ArrayDeque<>(List.of(head));
    while (!open.isEmpty() && !missing.isEmpty()) {
      Commit next = open.remove();
      for (String cid : next.parents) {
        if (next.height > lowest && reached.add(cid)) {
          Commit parent = get(cid);
          missing.remove(cid);
          parent.fields.values().forEach(missing::remove);
          open.add(parent);
        }
      }
    }
    return missing.isEmpty();
  }

  /** Returns those of some commits that another of them follows. */
  Set<String> superseded(Set<String> cids) {
    Deque<Commit> open = new ArrayDeque<>();
    for (String cid : cids) {
      open.add(get(cid));
    }
    long lowest = open.stream().mapToLong(Commit::height).min().orElse(0);
    Set<String> reached = new HashSet<>();
    while (!open.isEmpty()) {
      Commit next = open.remove();
      for (String parent : next.parents) {
        if (next.height > lowest && reached.add(parent)) {
          open.add(get(parent));
        }
      }
    }
    reached.retainAll(cids);
    return reached;
  }
}
