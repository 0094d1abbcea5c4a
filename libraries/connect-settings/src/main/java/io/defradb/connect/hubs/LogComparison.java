package io.defradb.connect.hubs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.NodeClient;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the log of one hub, looks its commits up on another hub, and stores the resulting {@link
 * Mark}s on the first. It compares CIDs, so the marks are true however the commits have travelled.
 * For one thread.
 */
public final class LogComparison {
  private static final Logger LOG = LoggerFactory.getLogger(LogComparison.class);
  private static final int PAGE_ENTRIES = 1000;
  private static final int LOCATED_MAX = 10_000;
  private static final int SCOPES_MAX = 100;

  /** The distance in the log up to which scopes are read together. */
  private static final long NEAR = 100_000;

  private static final Duration STALL_WARNING = Duration.ofMinutes(1);

  /** The parts of the log that have marks of their own, such as collections. */
  public interface Scopes {
    List<String> names();

    /** Returns the parameters of the change feed that select the entries of some scopes. */
    String query(List<String> names);

    /** Returns the scope of an entry; an unknown name if it has none. */
    String of(JsonNode entry);
  }

  private final Hub hub;
  private final Hub other;
  private final Scopes scopes;
  private final Map<String, Mark> marks = new HashMap<>();
  private final Map<String, Long> stalledSince = new HashMap<>();
  private String feedId = "";
  private String otherFeedId = "";

  /** Creates the comparison whose marks translate positions of {@code other} to {@code hub}. */
  public LogComparison(Hub hub, Hub other, Scopes scopes) {
    this.hub = hub;
    this.other = other;
    this.scopes = scopes;
  }

  /** Returns whether the other feed is known to have all commits of this feed up to {@code seq}. */
  public boolean covers(String feed, long seq, String otherFeed) {
    return feed.equals(feedId)
        && otherFeed.equals(otherFeedId)
        && marks.values().stream().allMatch(mark -> mark.seq() >= seq);
  }

  /** Compares the next page of each scope, and returns whether more is waiting. */
  public boolean step() throws InterruptedException {
    if (!feedId.equals(hub.feedId()) || !otherFeedId.equals(other.feedId())) {
      load(hub.feedId(), other.feedId());
    }
    Deque<String> waiting =
        new ArrayDeque<>(
            scopes.names().stream()
                .sorted(Comparator.comparingLong(name -> markOf(name).seq()))
                .toList());
    boolean hasMore = false;
    while (!waiting.isEmpty()) {
      long since = markOf(waiting.element()).seq();
      List<String> near = new ArrayList<>();
      while (!waiting.isEmpty()
          && near.size() < SCOPES_MAX
          && markOf(waiting.element()).seq() - since <= NEAR) {
        near.add(waiting.remove());
      }
      hasMore |= compare(near, since);
    }
    return hasMore;
  }

  private Mark markOf(String scope) {
    return marks.getOrDefault(scope, Mark.START);
  }

  /** Resumes at the stored marks. A first mark also records that the other hub is a replica. */
  private void load(String feed, String otherFeed) throws InterruptedException {
    feedId = "";
    marks.clear();
    Map<String, List<Mark>> stored = hub.marks(otherFeed);
    for (String scope : scopes.names()) {
      List<Mark> history = stored.getOrDefault(scope, List.of());
      if (history.isEmpty()) {
        store(feed, otherFeed, Map.of(scope, Mark.START));
      } else {
        marks.put(scope, history.get(history.size() - 1));
      }
    }
    feedId = feed;
    otherFeedId = otherFeed;
  }

  private boolean compare(List<String> names, long since) throws InterruptedException {
    JsonNode page =
        hub.client()
            .call(
                "GET",
                "/changes?feedId="
                    + NodeClient.encode(feedId)
                    + "&since="
                    + since
                    + "&limit="
                    + PAGE_ENTRIES
                    + "&"
                    + scopes.query(names),
                null);
    Map<String, List<JsonNode>> entries = new LinkedHashMap<>();
    names.forEach(name -> entries.put(name, new ArrayList<>()));
    for (JsonNode entry : page.path("results")) {
      String scope = scopes.of(entry);
      List<JsonNode> own = entries.get(scope);
      if (own != null && entry.path("seq").asLong() > markOf(scope).seq()) {
        own.add(entry);
      }
    }
    Map<String, Long> located = locate(entries.values().stream().flatMap(List::stream).toList());
    long end = page.path("lastSeq").asLong();
    Map<String, Mark> advanced = new HashMap<>();
    entries.forEach((scope, own) -> {
      Mark next = advance(markOf(scope), own, located, end);
      if (next.seq() > markOf(scope).seq()) {
        advanced.put(scope, next);
        stalledSince.remove(scope);
      } else if (!own.isEmpty()) {
        warnIfStalled(scope);
      }
    });
    if (!advanced.isEmpty()) {
      store(feedId, otherFeedId, advanced);
    }
    return advanced.values().stream().anyMatch(mark -> mark.seq() == end)
        && end < page.path("newestSeq").asLong();
  }

  /** Returns the mark before the first transaction that the other hub does not have completely. */
  private static Mark advance(
      Mark mark, List<JsonNode> entries, Map<String, Long> located, long end) {
    long transaction = 0;
    long otherSeq = mark.otherSeq();
    long otherSeqBefore = otherSeq;
    for (JsonNode entry : entries) {
      long id = entry.path("txn").path("id").asLong();
      if (id != transaction) {
        transaction = id;
        otherSeqBefore = otherSeq;
      }
      long found = located.getOrDefault(cid(entry), 0L);
      if (found == 0) {
        return new Mark(transaction - 1, otherSeqBefore);
      }
      otherSeq = Math.max(otherSeq, found);
    }
    return new Mark(end, otherSeq);
  }

  private static String cid(JsonNode entry) {
    return entry.path("cid").asText();
  }

  private Map<String, Long> locate(List<JsonNode> entries) throws InterruptedException {
    Map<String, Long> located = new HashMap<>();
    for (int from = 0; from < entries.size(); from += LOCATED_MAX) {
      List<JsonNode> part = entries.subList(from, Math.min(entries.size(), from + LOCATED_MAX));
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      part.stream().map(LogComparison::cid).forEachOrdered(body.putArray("cids")::add);
      part.stream()
          .map(entry -> entry.path("docID").asText())
          .forEachOrdered(body.putArray("docIDs")::add);
      JsonNode response =
          other
              .client()
              .call("POST", "/changes/locate", body.toString().getBytes(StandardCharsets.UTF_8));
      if (!response.path("feedId").asText().equals(otherFeedId)) {
        throw new DefraException(ErrorCode.FEED_GONE, "the hub has a new feed", "URL", other);
      }
      for (int i = 0; i < part.size(); i++) {
        located.put(cid(part.get(i)), response.path("seqs").path(i).asLong());
      }
    }
    return located;
  }

  private void store(String feed, String otherFeed, Map<String, Mark> added)
      throws InterruptedException {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("feedId", feed);
    ObjectNode byScope = body.putObject("marks");
    added.forEach((scope, mark) ->
        byScope.putObject(scope).put("seq", mark.seq()).put("otherSeq", mark.otherSeq()));
    hub.client()
        .call(
            "POST",
            "/changes/marks/" + NodeClient.encode(otherFeed),
            body.toString().getBytes(StandardCharsets.UTF_8));
    marks.putAll(added);
  }

  private void warnIfStalled(String scope) {
    long now = System.nanoTime();
    if (now - stalledSince.computeIfAbsent(scope, any -> now) > STALL_WARNING.toNanos()) {
      stalledSince.put(scope, now);
      LOG.warn(
          "The hub {} still lacks a commit of {} that {} has after seq {}: a switch would repeat"
              + " what follows. See defradb client p2p status",
          other,
          scope,
          hub,
          markOf(scope).seq());
    }
  }
}
