package io.defradb.connect.consumer;

import java.util.Map;
import java.util.function.IntToLongFunction;

/** Says how far the partitions of a topic reach. Its methods ask the broker. */
public interface TopicEnds {
  /** Returns the offset that follows the last record of each partition, committed or not. */
  Map<Integer, Long> ends();

  /** Returns the first offset that retention has left in each partition. */
  Map<Integer, Long> beginnings();

  /** Returns false if a range of offsets has only markers and aborted or compacted records. */
  boolean mayHaveRecords(int partition, long from, long to);

  /**
   * Returns whether a reader has every record before {@code ends}.
   *
   * @param next returns the offset at which the reader continues a partition
   */
  default boolean isRead(Map<Integer, Long> ends, IntToLongFunction next) {
    return ends.entrySet().stream()
        .noneMatch(end -> {
          long from = next.applyAsLong(end.getKey());
          return from < end.getValue() && mayHaveRecords(end.getKey(), from, end.getValue());
        });
  }
}
