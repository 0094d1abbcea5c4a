package io.defradb.connect.iceberg.table;

import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.iceberg.event.Change;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The extent of one feed's events among the records that were read.
 *
 * @param firstMillis time at which the source made the earliest event
 * @param seq the greatest sequence number
 * @param skippedSeq the position of the last snapshot whose events the table may lack; 0 = none
 * @param firstOffsets the offset of the first event in each partition that has one
 * @param skip orders the snapshots at {@code skippedSeq}; null = none, or an older position lacks
 *     it
 */
record FeedSpan(
    long firstMillis,
    long lastMillis,
    long seq,
    long skippedSeq,
    Map<Integer, Long> firstOffsets,
    @Nullable Skip skip) {

  /**
   * Tells a snapshot that an idle node has repeated from the snapshot whose events are missing.
   *
   * @param millis the table may lack events whose records have a timestamp up to this time
   * @param beginMillis the time of each shard's last begin marker
   */
  record Skip(long millis, Map<Integer, Long> beginMillis) {
    Skip {
      beginMillis = Map.copyOf(beginMillis);
    }
  }

  FeedSpan {
    firstOffsets = Map.copyOf(firstOffsets);
  }

  static FeedSpan of(Change.Write write) {
    return new FeedSpan(
        write.millis(),
        write.millis(),
        write.seq(),
        0,
        Map.of(write.partition(), write.offset()),
        null);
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
        offsets,
        other.skip == null || (skip != null && skip.millis() >= other.skip.millis())
            ? skip
            : other.skip);
  }

  FeedSpan inNewTopic() {
    return new FeedSpan(firstMillis, lastMillis, seq, skippedSeq, Map.of(), skip);
  }

  /**
   * Returns the span of an event that the table may lack, with earlier events. A snapshot at the
   * position of a streamed create or update follows that event, so it is not affected.
   */
  static FeedSpan ofSkipped(Change.Write write, long recordMillis) {
    boolean isStreamed = !write.isRead() && write.document() != null;
    return new FeedSpan(
        write.millis(),
        write.millis(),
        write.seq(),
        write.seq() - (isStreamed ? 1 : 0),
        Map.of(write.partition(), write.offset()),
        new Skip(recordMillis, Map.of()));
  }

  /** Returns the span of an end marker whose snapshot the table may lack in part. */
  static FeedSpan ofSkipped(SnapshotCoverage ended) {
    long millis = ended.millis();
    return new FeedSpan(
        millis, millis, ended.seq(), ended.seq(), Map.of(), new Skip(millis, Map.of()));
  }

  FeedSpan afterBeginOf(SnapshotCoverage snapshot) {
    if (skip == null || skippedSeq < snapshot.seq()) {
      return this;
    }
    Map<Integer, Long> begun = new HashMap<>(skip.beginMillis());
    begun.merge(snapshot.shard(), snapshot.millis(), Math::max);
    return new FeedSpan(
        firstMillis, lastMillis, seq, skippedSeq, firstOffsets, new Skip(skip.millis(), begun));
  }

  /** Returns whether events of an ended snapshot may be among the skipped events. */
  boolean mayLack(SnapshotCoverage ended) {
    boolean isRepeated =
        skip != null
            && ended.beginsAfter(skip.millis(), skip.beginMillis().getOrDefault(ended.shard(), 0L));
    return skippedSeq > 0 && skippedSeq >= ended.seq() && !isRepeated;
  }

  FeedSpan reaching(long greatestSeq) {
    return new FeedSpan(
        firstMillis, lastMillis, Math.max(seq, greatestSeq), skippedSeq, firstOffsets, skip);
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
