package io.defradb.connect.source.metrics;

import java.time.Clock;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the state and progress of a Kafka source task's snapshots, and exposes them as JMX
 * metrics. Written by the task, read by any thread.
 */
public final class SnapshotMetrics extends BeanBase implements SnapshotMXBean {
  private enum State {
    NONE,
    RUNNING,
    COMPLETED,
    SKIPPED,
    ABORTED
  }

  private final Clock clock;
  private final Map<String, Long> rows = new ConcurrentHashMap<>();
  private volatile State state = State.NONE;
  private volatile boolean isPaused;
  private volatile int sourcePartitions;
  private volatile int partitionsLeft;
  private volatile long beganAt;
  private volatile long endedAt;
  private long pausedAt;
  private long pausedMillis;
  private volatile String chunkFrom = "";
  private volatile String chunkTo = "";

  SnapshotMetrics(Clock clock, QueueMetrics queue, String[] collections) {
    super(new EventMetrics(clock), queue, collections);
    this.clock = clock;
  }

  /**
   * Starts a snapshot.
   *
   * @param count number of source partitions to read
   */
  public void began(int count) {
    sourcePartitions = count;
    partitionsLeft = count;
    beganAt = clock.millis();
    endedAt = 0;
    state = State.RUNNING;
  }

  /** Adds a resumed source partition. */
  public void resumed() {
    if (state != State.RUNNING) {
      began(0);
    }
    sourcePartitions++;
    partitionsLeft++;
  }

  public void skipped() {
    state = State.SKIPPED;
  }

  public void partitionCompleted() {
    partitionsLeft = Math.max(0, partitionsLeft - 1);
    if (partitionsLeft == 0) {
      ended(State.COMPLETED);
    }
  }

  public void aborted() {
    ended(State.ABORTED);
  }

  private void ended(State how) {
    endedAt = clock.millis();
    state = how;
    chunkFrom = "";
    chunkTo = "";
  }

  /** Sets whether snapshots are paused. Repeating the current state has no effect. */
  public synchronized void paused(boolean isIt) {
    if (isIt && !isPaused) {
      pausedAt = clock.millis();
    }
    if (!isIt) {
      pausedMillis = pausedMillis();
    }
    isPaused = isIt;
  }

  public void read(String collection, String docId) {
    rows.merge(collection, 1L, Long::sum);
    events.seen("r", docId);
  }

  public void batchRead() {
    events.touch();
  }

  public void chunkRead(String lastDocId) {
    chunkFrom = chunkTo;
    chunkTo = lastDocId;
    events.touch();
  }

  /** Returns the documents of one collection, for all shards of the task. */
  public long rows(String collection) {
    return rows.getOrDefault(collection, 0L);
  }

  @Override
  public int getTotalTableCount() {
    return sourcePartitions;
  }

  @Override
  public int getRemainingTableCount() {
    return partitionsLeft;
  }

  @Override
  public boolean isSnapshotRunning() {
    return state == State.RUNNING;
  }

  @Override
  public boolean isSnapshotPaused() {
    return isPaused;
  }

  @Override
  public boolean isSnapshotAborted() {
    return state == State.ABORTED;
  }

  @Override
  public boolean isSnapshotCompleted() {
    return state == State.COMPLETED;
  }

  @Override
  public boolean isSnapshotSkipped() {
    return state == State.SKIPPED;
  }

  @Override
  public long getSnapshotDurationInSeconds() {
    long end = state == State.RUNNING ? clock.millis() : endedAt;
    return Math.max(0, end - beganAt) / 1000;
  }

  @Override
  public synchronized long getSnapshotPausedDurationInSeconds() {
    return pausedMillis() / 1000;
  }

  private long pausedMillis() {
    return pausedMillis + (isPaused ? Math.max(0, clock.millis() - pausedAt) : 0);
  }

  @Override
  public Map<String, Long> getRowsScanned() {
    return new TreeMap<>(rows);
  }

  @Override
  public String getChunkFrom() {
    return chunkFrom;
  }

  @Override
  public String getChunkTo() {
    return chunkTo;
  }
}
