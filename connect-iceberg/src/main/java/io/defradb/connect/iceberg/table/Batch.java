package io.defradb.connect.iceberg.table;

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
 * Collects the changes of a topic for one commit. Of the changes of a document in one feed, it
 * keeps the one with the greatest sequence number. Not thread-safe.
 */
public final class Batch {
  private static final int CHANGE_BYTES = 700;
  private static final int VALUE_BYTES = 64;

  private final Map<Key, Change> changes = new LinkedHashMap<>();
  private final Map<Integer, Long> starts = new HashMap<>();
  private final Map<Integer, Long> ends = new HashMap<>();

  /** The document of each partition whose last change was a delete event. */
  private final Map<Integer, String> deleted = new HashMap<>();

  private long bytes;

  /** Identifies the changes that replace each other. An erasure has no feed. */
  private record Key(String docId, @Nullable String feed) {}

  /** Begins a partition at the table's offset. */
  public void open(int partition, long offset) {
    starts.put(partition, offset);
    ends.put(partition, offset);
  }

  /** Forgets a partition and its changes. */
  public void close(int partition) {
    starts.remove(partition);
    ends.remove(partition);
    deleted.remove(partition);
    changes.values().removeIf(change -> change.partition() == partition);
    bytes = changes.values().stream().mapToLong(Batch::bytes).sum();
  }

  /** Returns the offset that follows the records read from an open partition. */
  public long next(int partition) {
    return Objects.requireNonNull(ends.get(partition));
  }

  /** Records that a partition was read up to {@code next}, exclusive. */
  public void advance(int partition, long next) {
    ends.merge(partition, next, Math::max);
  }

  public void add(Change change) {
    advance(change.partition(), change.offset() + 1);
    boolean followsItsDelete = change.docId().equals(deleted.remove(change.partition()));
    if (change instanceof Change.Write delete && delete.document() == null) {
      if (!delete.isTombstone()) {
        deleted.put(delete.partition(), delete.docId());
      } else if (followsItsDelete) {
        return; // The event decides, because it has a feed and a sequence number.
      }
    }
    var key = new Key(change.docId(), change instanceof Change.Write write ? write.feed() : null);
    Change earlier = changes.get(key);
    if (earlier instanceof Change.Write kept
        && change instanceof Change.Write repeated
        && repeated.seq() < kept.seq()) {
      return;
    }
    if (earlier != null) {
      changes.remove(key);
      bytes -= bytes(earlier);
    }
    changes.put(key, change);
    bytes += bytes(change);
  }

  /** Returns whether nothing was read since the last commit. */
  public boolean isEmpty() {
    return starts.equals(ends);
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

  /** Returns the changes in the order of their records. */
  Collection<Change> changes() {
    return changes.values();
  }

  void discardChanges() {
    changes.clear();
    bytes = 0;
  }

  void markCommitted() {
    discardChanges();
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
