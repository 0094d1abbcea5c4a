package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.event.Change;
import java.util.HashMap;
import java.util.Map;

/**
 * The extent of one feed's events among the records that were read.
 *
 * @param firstMillis time at which the source made the earliest event
 * @param seq the greatest sequence number
 * @param skippedSeq the position of the last snapshot whose events the table may lack; 0 = none
 * @param firstOffsets the offset of the first event in each partition that has one
 */
record FeedSpan(
    long firstMillis, long lastMillis, long seq, long skippedSeq, Map<Integer, Long> firstOffsets) {
  FeedSpan {
    firstOffsets = Map.copyOf(firstOffsets);
  }

  static FeedSpan of(Change.Write write) {
    return new FeedSpan(
        write.millis(), write.millis(), write.seq(), 0, Map.of(write.partition(), write.offset()));
  }

  FeedSpan plus(FeedSpan other) {
    Map<Integer, Long> offsets = firstOffsets;
    if (!other.firstOffsets.entrySet().stream().allMatch(it -> has(it.getKey(), it.getValue()))) {
      Map<Integer, Long> merged = new HashMap<>(firstOffsets);
      other.firstOffsets.forEach((partition, offset) -> merged.merge(partition, offset, Math::min));
      offsets = merged;
    }
    return new FeedSpan(
        Math.min(firstMillis, other.firstMillis),
        Math.max(lastMillis, other.lastMillis),
        Math.max(seq, other.seq),
        Math.max(skippedSeq, other.skippedSeq),
        offsets);
  }

  FeedSpan inNewTopic() {
    return new FeedSpan(firstMillis, lastMillis, seq, skippedSeq, Map.of());
  }

  /**
   * Returns the span of an event that the table may lack, with earlier events. A snapshot at the
   * position of a streamed create or update follows that event, so it is not affected.
   */
  static FeedSpan ofSkipped(Change.Write write) {
    boolean isStreamed = !write.isRead() && write.document() != null;
    return new FeedSpan(
        write.millis(),
        write.millis(),
        write.seq(),
        write.seq() - (isStreamed ? 1 : 0),
        Map.of(write.partition(), write.offset()));
  }

  FeedSpan reaching(long greatestSeq) {
    return new FeedSpan(
        firstMillis, lastMillis, Math.max(seq, greatestSeq), skippedSeq, firstOffsets);
  }

  /**
   * Returns whether the feed began after an event of another feed. Within a partition the offsets
   * decide. The workers' clocks decide only if a document has moved to another partition.
   */
  boolean follows(Change.Write other) {
    return !has(other.partition(), other.offset()) && other.millis() < firstMillis;
  }

  private boolean has(int partition, long offset) {
    return firstOffsets.getOrDefault(partition, Long.MAX_VALUE) <= offset;
  }
}
