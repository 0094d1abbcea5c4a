package io.defradb.connect.iceberg.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.iceberg.event.Change;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * The writers' state of a table. It is stored as JSON in the summary of each of their snapshots, so
 * it changes together with the rows. Tables of version 0.1 have only offsets and feeds.
 *
 * @param topic the table's topic, null = not known yet
 * @param offsets the next offset of each partition of the topic
 * @param feed the node's current feed, empty = none yet
 * @param feedMillis time of the latest event
 * @param pastFeeds replaced feeds, whose remaining events are ignored
 * @param epoch incremented before unused files are deleted; a file is committed only in the epoch
 *     in which it was begun
 * @param erased the DocIDs of all erased documents, null = none
 * @param purged number of erased documents that no earlier snapshot or unused file contains
 */
record Position(
    @Nullable String topic,
    Map<Integer, Long> offsets,
    String feed,
    long feedMillis,
    Set<String> pastFeeds,
    long epoch,
    @Nullable Erased erased,
    long purged) {
  static final Position START = new Position(null, Map.of(), "", 0, Set.of(), 0, null, 0);
  static final String PROPERTY = "defradb.position";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** A Parquet file with {@code count} DocIDs. */
  record Erased(String location, long count) {}

  Position {
    offsets = Map.copyOf(offsets);
    pastFeeds = Set.copyOf(pastFeeds);
  }

  /** Returns the position in a snapshot, or null if another program has made the snapshot. */
  static @Nullable Position of(Table table, Snapshot snapshot) {
    String text = snapshot.summary().get(PROPERTY);
    try {
      return text == null ? null : JSON.readValue(text, Position.class);
    } catch (JsonProcessingException e) {
      throw new UnusableTableException(table.name(), "has a position that cannot be read: " + text);
    }
  }

  String toJson() {
    return JSON.valueToTree(this).toString();
  }

  long next(int partition) {
    return offsets.getOrDefault(partition, 0L);
  }

  long erasedCount() {
    return erased == null ? 0 : erased.count();
  }

  Position advancedTo(String name, Map<Integer, Long> ends) {
    Map<Integer, Long> merged = new HashMap<>(offsets);
    ends.forEach((partition, end) -> merged.merge(partition, end, Math::max));
    return new Position(name, merged, feed, feedMillis, pastFeeds, epoch, erased, purged);
  }

  /**
   * Returns the position with the newest feed of these changes. The feeds before it count as
   * replaced, which {@link FeedRule} must confirm. The newer feed is the one whose events were made
   * later, not read later, because partitions are read in any order.
   */
  Position withFeedOf(List<Change.Write> changes) {
    String current = feed;
    Set<String> past = new HashSet<>(pastFeeds);
    long latest = feedMillis;
    for (Change.Write change :
        changes.stream().sorted(Comparator.comparingLong(Change.Write::millis)).toList()) {
      if (change.isPartial() || change.millis() < feedMillis || past.contains(change.feed())) {
        continue;
      }
      if (!current.isEmpty() && !current.equals(change.feed())) {
        past.add(current);
      }
      current = change.feed();
      latest = change.millis();
    }
    return new Position(topic, offsets, current, latest, past, epoch, erased, purged);
  }

  Position withPastFeeds(Set<String> past) {
    return new Position(topic, offsets, feed, feedMillis, past, epoch, erased, purged);
  }

  Position inNextEpoch() {
    return new Position(topic, offsets, feed, feedMillis, pastFeeds, epoch + 1, erased, purged);
  }

  Position withErased(Erased all) {
    return new Position(topic, offsets, feed, feedMillis, pastFeeds, epoch, all, purged);
  }

  Position withPurged(long count) {
    return new Position(
        topic, offsets, feed, feedMillis, pastFeeds, epoch, erased, Math.max(purged, count));
  }
}
