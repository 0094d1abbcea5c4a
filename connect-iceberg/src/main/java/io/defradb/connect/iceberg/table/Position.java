package io.defradb.connect.iceberg.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.iceberg.event.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * The writers' state of a table. It is stored as JSON in the summary of each of their snapshots, so
 * it changes together with the rows. A field that the stored JSON lacks is empty.
 *
 * @param topic the table's topic, null = not known yet
 * @param topicId the broker's ID of that topic, null = not known
 * @param beginnings the first offset of each partition when the table learned that ID; absent = 0
 * @param offsets the next offset of each partition of the topic
 * @param readMillis for each partition, a time before which no tombstone that the table needs and
 *     lacks was written or compacted
 * @param feed the node's current feed, empty = none yet
 * @param feedSince time of the event with which that feed became the current one
 * @param feedMillis time of the latest event
 * @param pastFeeds replaced feeds, whose remaining events are ignored
 * @param spans the extent of the latest feeds in the topic
 * @param sweeps the ended snapshots whose missing documents are still to be removed
 * @param swept the last snapshot of each shard whose sweep is done
 * @param epoch incremented before unused files are deleted; a file is committed only in the epoch
 *     in which it was begun
 * @param deleted the files of the {@link DeletedDocuments}, the oldest first
 * @param erased the DocIDs of all erased documents, null = none
 * @param purged number of erased documents that no earlier snapshot or unused file contains
 */
record Position(
    @Nullable String topic,
    @Nullable String topicId,
    Map<Integer, Long> beginnings,
    Map<Integer, Long> offsets,
    Map<Integer, Long> readMillis,
    String feed,
    long feedSince,
    long feedMillis,
    Set<String> pastFeeds,
    Map<String, FeedSpan> spans,
    List<SnapshotCoverage> sweeps,
    List<SnapshotCoverage> swept,
    long epoch,
    List<Deleted> deleted,
    @Nullable Erased erased,
    long purged) {

  static final Position START =
      new Position(
          null, null, Map.of(), Map.of(), Map.of(), "", 0, 0, Set.of(), Map.of(), List.of(),
          List.of(), 0, List.of(), null, 0);
  static final String PROPERTY = "defradb.position";

  /** The property with the skips of the spans. */
  private static final String SKIPS = "defradb.skips";

  private static final int SPANS_MAX = 64;
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * A Parquet file with DocIDs.
   *
   * @param location empty if another program has deleted the file
   * @param count number of erasures so far
   */
  record Erased(String location, long count) {}

  /** A Parquet file with {@code count} deletes, up to the sequence number {@code seq}. */
  record Deleted(String location, long count, long seq) {}

  Position {
    beginnings = Map.copyOf(beginnings);
    offsets = Map.copyOf(offsets);
    readMillis = Map.copyOf(readMillis);
    pastFeeds = Set.copyOf(pastFeeds);
    spans = Map.copyOf(spans);
    sweeps = List.copyOf(sweeps);
    swept = List.copyOf(swept);
    deleted = List.copyOf(deleted);
  }

  /** Returns the position in a snapshot, or null if another program has made the snapshot. */
  static @Nullable Position of(Table table, Snapshot snapshot) {
    String text = snapshot.summary().get(PROPERTY);
    try {
      return text == null ? null : parse(text, snapshot.summary().getOrDefault(SKIPS, "{}"));
    } catch (JsonProcessingException e) {
      throw new UnusableTableException(table.name(), "has a position that cannot be read: " + text);
    }
  }

  private static Position parse(String text, String skips) throws JsonProcessingException {
    ObjectNode stored = JSON.readValue(text, ObjectNode.class);
    JsonNode skipsByFeed = JSON.readTree(skips);
    stored
        .path("spans")
        .forEachEntry((feed, span) -> ((ObjectNode) span).set("skip", skipsByFeed.get(feed)));
    ObjectNode fields = JSON.valueToTree(START);
    fields.put("feedSince", stored.path("feedMillis").asLong());
    return JSON.treeToValue(fields.<ObjectNode>setAll(stored), Position.class);
  }

  /** Adds this position to the summary of a commit. */
  void addTo(SnapshotUpdate<?> update) {
    JsonNode stored = JSON.valueToTree(this);
    ObjectNode skips = JSON.createObjectNode();
    stored
        .path("spans")
        .forEachEntry((feed, span) -> skips.set(feed, ((ObjectNode) span).remove("skip")));
    update.set(PROPERTY, stored.toString());
    if (!skips.removeNulls().isEmpty()) {
      update.set(SKIPS, skips.toString());
    }
  }

  long next(int partition) {
    return offsets.getOrDefault(partition, 0L);
  }

  long erasedCount() {
    return erased == null ? 0 : erased.count();
  }

  /** Returns the locations of the lists of erased and deleted documents. */
  List<String> files() {
    List<String> locations = new ArrayList<>();
    if (erased != null && !erased.location().isEmpty()) {
      locations.add(erased.location());
    }
    deleted.forEach(file -> locations.add(file.location()));
    return locations;
  }

  /** Returns the position after the records of a batch. */
  Position advancedTo(String name, Batch batch) {
    return with(next -> {
      next.topic = name;
      if (topicId == null) {
        next.topicId = batch.topicId();
        next.beginnings = batch.beginnings();
      }
      batch.ends().forEach((partition, end) -> next.offsets.merge(partition, end, Math::max));
      batch
          .readMillis()
          .forEach((partition, time) -> next.readMillis.merge(partition, time, Math::max));
      batch.spans().forEach((id, span) -> next.spans.merge(id, span, FeedSpan::plus));
      for (SnapshotCoverage begun : batch.begun()) {
        next.spans.computeIfPresent(begun.feed(), (id, span) -> span.afterBeginOf(begun));
      }
      next.spans.entrySet().stream()
          .sorted(Comparator.comparingLong(span -> -span.getValue().lastMillis()))
          .skip(SPANS_MAX)
          .map(Map.Entry::getKey)
          .toList()
          .forEach(next.spans::remove);
    });
  }

  Position afterSweep(SnapshotCoverage snapshot) {
    List<SnapshotCoverage> latest = new ArrayList<>(swept);
    latest.removeIf(it -> it.shard() == snapshot.shard() && !it.feed().equals(snapshot.feed()));
    return with(next -> next.swept = snapshot.addTo(latest));
  }

  /** Returns whether a repeated event is older than a snapshot that has swept its shard. */
  boolean isSwept(Change.Write write) {
    return !write.isRead()
        && swept.stream()
            .anyMatch(
                it -> it.lacks(write.feed(), write.seq(), Set.of()) && it.covers(write.docId()));
  }

  /** Returns the position at earlier offsets. Ended snapshots may have lost records. */
  Position rewoundTo(Map<Integer, Long> earlier) {
    return with(next -> {
      earlier.forEach((partition, offset) -> next.offsets.merge(partition, offset, Math::min));
      next.sweeps = List.of();
    });
  }

  /** Returns the position at the beginning of a topic that was created again. */
  Position inNewTopic(@Nullable String id) {
    return with(next -> {
      next.topicId = id;
      next.beginnings = Map.of();
      next.offsets.clear();
      next.readMillis.clear();
      next.spans.replaceAll((any, span) -> span.inNewTopic());
      next.sweeps = List.of();
    });
  }

  Position withFeed(String current, long since, long latest, Set<String> past) {
    return with(next -> {
      next.feed = current;
      next.feedSince = since;
      next.feedMillis = latest;
      next.pastFeeds = past;
    });
  }

  /** Lets all spans reach a sequence number, because the table has rows from before them. */
  Position withSpansReaching(long seq) {
    return with(next -> next.spans.replaceAll((any, span) -> span.reaching(seq)));
  }

  /** Returns the current feed, and the partial feeds that have followed it, as after a restore. */
  Set<String> feedWithSuccessors() {
    Set<String> feeds = new HashSet<>();
    if (!feed.isEmpty()) {
      feeds.add(feed);
      spans.keySet().stream()
          .filter(id -> Objects.requireNonNull(spans.get(id)).firstMillis() >= feedSince)
          .forEach(feeds::add);
    }
    return feeds;
  }

  Position withSweeps(List<SnapshotCoverage> pending) {
    return with(next -> next.sweeps = pending);
  }

  Position inNextEpoch() {
    return with(next -> next.epoch = epoch + 1);
  }

  Position withDeleted(List<Deleted> files) {
    return with(next -> next.deleted = files);
  }

  Position withErased(Erased all) {
    return with(next -> next.erased = all);
  }

  Position withPurged(long count) {
    return with(next -> next.purged = Math.max(purged, count));
  }

  private Position with(Consumer<Builder> change) {
    var next = new Builder(this);
    change.accept(next);
    return next.build();
  }

  private static final class Builder {
    @Nullable String topic;
    @Nullable String topicId;
    Map<Integer, Long> beginnings;
    final Map<Integer, Long> offsets;
    final Map<Integer, Long> readMillis;
    String feed;
    long feedSince;
    long feedMillis;
    Set<String> pastFeeds;
    final Map<String, FeedSpan> spans;
    List<SnapshotCoverage> sweeps;
    List<SnapshotCoverage> swept;
    long epoch;
    List<Deleted> deleted;
    @Nullable Erased erased;
    long purged;

    Builder(Position from) {
      topic = from.topic;
      topicId = from.topicId;
      beginnings = from.beginnings;
      offsets = new HashMap<>(from.offsets);
      readMillis = new HashMap<>(from.readMillis);
      feed = from.feed;
      feedSince = from.feedSince;
      feedMillis = from.feedMillis;
      pastFeeds = from.pastFeeds;
      spans = new HashMap<>(from.spans);
      sweeps = from.sweeps;
      swept = from.swept;
      epoch = from.epoch;
      deleted = from.deleted;
      erased = from.erased;
      purged = from.purged;
    }

    Position build() {
      return new Position(
          topic,
          topicId,
          beginnings,
          offsets,
          readMillis,
          feed,
          feedSince,
          feedMillis,
          pastFeeds,
          spans,
          sweeps,
          swept,
          epoch,
          deleted,
          erased,
          purged);
    }
  }
}
