package io.defradb.connect.iceberg.table;

import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.iceberg.event.Change;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of a topic for one commit. It keeps the newest change of each document in
 * each feed. Not thread-safe.
 */
public final class Batch {
  private static final int CHANGE_BYTES = 700;
  private static final int VALUE_BYTES = 64;

  /** The number of deletes that can wait for the creation of their table. */
  private static final int WAITING_MAX = 20_000;

  private final Map<Key, Change> changes = new LinkedHashMap<>();
  private final Map<Integer, Long> starts = new HashMap<>();
  private final Map<Integer, Long> ends = new HashMap<>();
  private final Map<Integer, Long> readMillis = new HashMap<>();
  private final Map<String, FeedSpan> spans = new HashMap<>();
  private final Map<Key, SnapshotCoverage> begun = new HashMap<>();

  /** The document of each partition whose last change was a delete event. */
  private final Map<Integer, String> deleted = new HashMap<>();

  private @Nullable String topicId;
  private Map<Integer, Long> beginnings = Map.of();
  private boolean isForced;
  private long bytes;

  /**
   * Identifies the changes that replace each other.
   *
   * @param origin the feed of a write, or the snapshot of an end marker
   */
  private record Key(String docId, @Nullable String origin) {
    static Key of(Change change) {
      if (change instanceof Change.SnapshotEnd end) {
        return new Key(end.docId(), end.coverage().id());
      }
      return new Key(change.docId(), change instanceof Change.Write write ? write.feed() : null);
    }
  }

  /** Begins a partition at the table's offset. */
  public void open(int partition, long offset) {
    starts.put(partition, offset);
    ends.put(partition, offset);
  }

  /** Forgets a partition and its changes. */
  public void close(int partition) {
    starts.remove(partition);
    ends.remove(partition);
    readMillis.remove(partition);
    deleted.remove(partition);
    changes.values().removeIf(change -> change.partition() == partition);
    bytes = changes.values().stream().mapToLong(Batch::bytes).sum();
  }

  /** Names the broker's ID of the topic that the offsets belong to. */
  public void identify(String id) {
    topicId = id;
  }

  /** Names the first offset of each partition at the time when the table learned the topic's ID. */
  public void noteBeginnings(Map<Integer, Long> first) {
    beginnings = Map.copyOf(first);
  }

  /** Returns the offsets of {@link #noteBeginnings}. */
  public Map<Integer, Long> beginnings() {
    return beginnings;
  }

  /** Returns the ID of the topic; null = not known. */
  public @Nullable String topicId() {
    return topicId;
  }

  /** Returns the offset that follows the records read from an open partition. */
  public long next(int partition) {
    return Objects.requireNonNull(ends.get(partition));
  }

  /** Records that a partition was read up to {@code next}, exclusive. */
  public void advance(int partition, long next) {
    ends.merge(partition, next, Math::max);
  }

  /** Records that the rest of a partition has lost no tombstone that was written before a time. */
  public void markRead(int partition, long millis) {
    readMillis.merge(partition, millis, Math::max);
  }

  /** Returns the latest time of {@link #markRead} for each partition. */
  public Map<Integer, Long> readMillis() {
    return readMillis;
  }

  /** Makes the next commit take place even if no record was read. */
  public void force() {
    isForced = true;
  }

  boolean isForced() {
    return isForced;
  }

  public void add(Change change) {
    advance(change.partition(), change.offset() + 1);
    boolean followsItsDelete = change.docId().equals(deleted.remove(change.partition()));
    if (change instanceof Change.SnapshotBegin begin) {
      begun.put(new Key(begin.docId(), begin.coverage().feed()), begin.coverage());
      return;
    }
    if (change instanceof Change.Write write) {
      if (write.isTombstone() && followsItsDelete) {
        return; // The event decides, because a tombstone does not say whether its feed is partial.
      }
      if (write.document() == null && !write.isTombstone()) {
        deleted.put(write.partition(), write.docId());
      }
      if (write.hasFeed()) {
        spans.merge(write.feed(), FeedSpan.of(write), FeedSpan::plus);
      }
    }
    Key key = Key.of(change);
    Change earlier = changes.get(key);
    if (earlier instanceof Change.Write kept
        && change instanceof Change.Write repeated
        && repeated.isOlderThan(kept.seq(), kept.millis())) {
      return;
    }
    if (earlier != null) {
      changes.remove(key);
      bytes = Math.max(0, bytes - bytes(earlier));
    }
    changes.put(key, change);
    bytes += bytes(change);
  }

  /**
   * Records that the table may lack this event or earlier ones, so their snapshot sweeps nothing.
   *
   * @param timestamp that of the event's record. It is compared with those of snapshot markers, and
   *     the broker may have set it.
   */
  public void noteSkipped(Change change, @Nullable Long timestamp) {
    if (change instanceof Change.Write write && write.hasFeed()) {
      long millis = Math.max(write.millis(), timestamp == null ? 0 : timestamp);
      spans.merge(write.feed(), FeedSpan.ofSkipped(write, millis), FeedSpan::plus);
    } else if (change instanceof Change.SnapshotEnd end) {
      spans.merge(end.coverage().feed(), FeedSpan.ofSkipped(end.coverage()), FeedSpan::plus);
    }
  }

  /** Returns whether there is nothing to commit. */
  public boolean isEmpty() {
    return starts.equals(ends) && !isForced;
  }

  public int size() {
    return changes.size();
  }

  /** Returns an estimate of the heap that the changes use. */
  public long bytes() {
    return bytes;
  }

  /** Returns the offsets up to which the table is known to have each open partition. */
  public Map<Integer, Long> starts() {
    return Map.copyOf(starts);
  }

  Map<Integer, Long> ends() {
    return ends;
  }

  Map<String, FeedSpan> spans() {
    return spans;
  }

  /** Returns the last begin marker of each shard and feed. */
  Collection<SnapshotCoverage> begun() {
    return begun.values();
  }

  /** Returns the changes in the order of their records. */
  Collection<Change> changes() {
    return changes.values();
  }

  /**
   * Keeps the deletes for a later commit, because the table does not exist yet. Older events of
   * their documents can still be in another partition. They no longer count as buffered.
   */
  void postpone() {
    if (changes.size() > WAITING_MAX) {
      changes.clear();
    }
    isForced = false;
    bytes = 0;
  }

  void markCommitted() {
    changes.clear();
    spans.clear();
    begun.clear();
    isForced = false;
    bytes = 0;
    starts.putAll(ends);
  }

  private static long bytes(Change change) {
    return CHANGE_BYTES + (change instanceof Change.Write write ? valueBytes(write.document()) : 0);
  }

  private static long valueBytes(@Nullable Object value) {
    long size = VALUE_BYTES;
    if (value instanceof String text) {
      size += 2L * text.length();
    } else if (value instanceof byte[] array) {
      size += array.length;
    } else if (value instanceof ByteBuffer buffer) {
      size += buffer.remaining();
    } else if (value instanceof List<?> items) {
      size += items.stream().mapToLong(Batch::valueBytes).sum();
    } else if (value instanceof Struct struct) {
      size +=
          struct.schema().fields().stream().mapToLong(field -> valueBytes(struct.get(field))).sum();
    }
    return size;
  }
}
