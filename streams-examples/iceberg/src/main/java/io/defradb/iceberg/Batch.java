package io.defradb.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the change events from a range of Kafka offsets for one Iceberg table commit, keeping
 * only the last change of each document. The last change is determined by {@code seq} within a
 * feed, and by the topic's order between the feeds of hubs. A single node that starts with a new
 * store reports all its documents again, so the first change of a newer feed discards those of
 * older feeds. The newer feed is the one whose events were written later, not the one read later,
 * because partitions are read in any order.
 */
final class Batch {
  private final Position start;
  private final Map<Integer, Long> offsets;
  private final Set<String> pastFeeds;
  private final Map<String, Change> changes = new LinkedHashMap<>();
  private final Map<String, JsonNode> schemas = new HashMap<>();
  private final Set<String> erasures = new HashSet<>();
  private String feed;
  private long feedMillis;

  Batch(Position start) {
    this.start = start;
    this.offsets = new HashMap<>(start.offsets());
    this.pastFeeds = new HashSet<>(start.pastFeeds());
    this.feed = start.feed();
    this.feedMillis = start.feedMillis();
  }

  /** Adds the record at {@code offset}. {@code change} is null for a tombstone. */
  void add(int partition, long offset, @Nullable Change change) {
    offsets.put(partition, offset + 1);
    if (change != null && change.isErasure()) {
      erasures.add(change.docId());
      return;
    }
    if (change == null || (!change.isOfHub() && pastFeeds.contains(change.feed()))) {
      return;
    }
    if (!change.isOfHub() && !change.feed().equals(feed)) {
      if (change.millis() < feedMillis) {
        return;
      }
      if (!feed.isEmpty()) {
        pastFeeds.add(feed);
      }
      feed = change.feed();
      changes.values().removeIf(earlier -> !earlier.feed().equals(change.feed()));
    }
    feedMillis = Math.max(feedMillis, change.millis());
    JsonNode schema =
        schemas.merge(
            change.version(), change.schema(), (known, own) -> known.equals(own) ? known : own);
    changes.merge(
        change.docId(),
        change.withSchema(schema),
        (older, newer) ->
            newer.feed().equals(older.feed()) && newer.seq() < older.seq() ? older : newer);
  }

  /**
   * Records that a partition was read up to {@code offset}, exclusive. Markers of transactions have
   * offsets, too: without them, the position would lie before the beginning of a topic whose
   * records have all expired.
   */
  void readTo(int partition, long offset) {
    offsets.put(partition, offset);
  }

  /** Returns the last change of each document. */
  Collection<Change> changes() {
    return changes.values();
  }

  /** Returns the DocIDs of the documents to erase, whatever their feeds. */
  Set<String> erasures() {
    return erasures;
  }

  /** Returns the number of changes and erasures. */
  int size() {
    return changes.size() + erasures.size();
  }

  void discard(String docId) {
    changes.remove(docId);
  }

  /** Returns the schema of the documents in each version of the collection that occurs. */
  Map<String, JsonNode> schemas() {
    return schemas;
  }

  /** Returns the start of the range. */
  Position start() {
    return start;
  }

  /** Returns the end of the range. */
  Position end() {
    return new Position(offsets, feed, feedMillis, pastFeeds);
  }
}
