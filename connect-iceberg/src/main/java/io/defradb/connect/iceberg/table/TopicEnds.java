package io.defradb.connect.iceberg.table;

import java.util.Map;

/** Says how far the partitions of a table's topic reach. Its methods ask the broker. */
public interface TopicEnds {
  /** Returns the offset that follows the last record of each partition, committed or not. */
  Map<Integer, Long> ends();

  /** Returns the first offset that retention has left in each partition. */
  Map<Integer, Long> beginnings();

  /** Returns false if a range of offsets has only markers and aborted or compacted records. */
  boolean mayHaveRecords(int partition, long from, long to);
}
