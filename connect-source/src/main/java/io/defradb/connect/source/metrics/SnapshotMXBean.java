package io.defradb.connect.source.metrics;

import java.util.Map;

/**
 * The JMX metrics of a Kafka source task's initial and incremental snapshots ({@code
 * context=snapshot}).
 */
public interface SnapshotMXBean extends EventMXBean {
  int getTotalTableCount();

  int getRemainingTableCount();

  boolean isSnapshotRunning();

  boolean isSnapshotPaused();

  boolean isSnapshotAborted();

  boolean isSnapshotCompleted();

  boolean isSnapshotSkipped();

  long getSnapshotDurationInSeconds();

  /**
   * Returns the paused time of all incremental snapshots of the task, including the current pause.
   */
  long getSnapshotPausedDurationInSeconds();

  /** Returns the number of documents by collection. */
  Map<String, Long> getRowsScanned();

  /**
   * Returns the document after which the last chunk of an incremental snapshot began; empty = none.
   */
  String getChunkFrom();

  /** Returns the last document that an incremental snapshot has read; empty = none. */
  String getChunkTo();
}
