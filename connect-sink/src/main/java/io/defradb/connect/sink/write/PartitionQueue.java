package io.defradb.connect.sink.write;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * A FIFO queue of the records of one Kafka partition that the sink has not yet written to the
 * DefraDB node. Guarded by its owner's lock.
 */
final class PartitionQueue {
  private static final long UNKNOWN = -1;

  private record Waiting(PendingRecord pendingRecord, long bytes) {}

  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final TopicPartition partition;
  private final KnownPosition known;
  private long storedOffset;
  private long deliveredOffset;
  private long firstOffset;
  private long bytes;
  private boolean isInFlight;

  PartitionQueue(TopicPartition partition, KnownPosition known) {
    this.partition = partition;
    this.known = known;
    this.storedOffset = known.offset();
    this.deliveredOffset = known.deliveredFrom().orElse(0) - 1;
    this.firstOffset = known.deliveredFrom().orElse(UNKNOWN);
  }

  TopicPartition partition() {
    return partition;
  }

  TopicIdentity identity() {
    return known.identity();
  }

  String feedId() {
    return known.feedId();
  }

  /**
   * Adds a record, unless the node already has it.
   *
   * @throws ForeignRecordException if the record does not belong to the topic of the position
   */
  void add(PendingRecord pendingRecord) {
    long offset = pendingRecord.offset();
    if (offset <= deliveredOffset) {
      throw new ForeignRecordException(
          "offsets went back: the topic was recreated or truncated",
          Map.of("Partition", partition, "After", deliveredOffset, "Offset", offset));
    }
    if (offset == known.offset()) {
      String delivered = RecordDigest.of(pendingRecord.record());
      if (!RecordDigest.agree(known.digest(), delivered)) {
        throw new ForeignRecordException(
            "the record at the stored position is different: the topic was recreated, or belongs"
                + " to another cluster",
            Map.of(
                "Partition",
                partition,
                "Offset",
                offset,
                "Stored",
                known.digest(),
                "Delivered",
                delivered));
      }
    }
    deliveredOffset = offset;
    firstOffset = firstOffset == UNKNOWN ? offset : firstOffset;
    if (offset > storedOffset) {
      var added = new Waiting(pendingRecord, RecordSize.of(pendingRecord.record()));
      waiting.add(added);
      bytes += added.bytes();
    }
  }

  int size() {
    return waiting.size();
  }

  /** Returns the approximate size of the waiting records. */
  long bytes() {
    return bytes;
  }

  boolean isInFlight() {
    return isInFlight;
  }

  /**
   * Returns whether a batch can be sent. Only one is in flight at a time, which preserves the
   * order.
   */
  boolean isReady() {
    return !isInFlight && !waiting.isEmpty();
  }

  /**
   * Returns the next records: at most {@code max}, and about {@code bytesMax} bytes, but at least
   * one.
   */
  List<PendingRecord> take(int max, long bytesMax) {
    List<PendingRecord> taken = new ArrayList<>(Math.min(max, waiting.size()));
    long left = bytesMax;
    while (taken.size() < max && !waiting.isEmpty()) {
      long next = waiting.element().bytes();
      if (next > left && !taken.isEmpty()) {
        break;
      }
      taken.add(waiting.remove().pendingRecord());
      left -= next;
      bytes -= next;
    }
    isInFlight = true;
    return taken;
  }

  void stored(long upTo) {
    isInFlight = false;
    storedOffset = Math.max(storedOffset, upTo);
  }

  /** Returns the largest offset that needs no redelivery; -1 = none. */
  long storedOffset() {
    return storedOffset;
  }

  /**
   * Returns the largest offset that a replacement of this node does not need. While nothing is
   * stored, this is the offset before the first delivered record.
   */
  long leftOffset() {
    return storedOffset >= 0 ? storedOffset : Math.max(0, firstOffset) - 1;
  }
}
