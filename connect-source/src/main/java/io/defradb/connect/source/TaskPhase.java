package io.defradb.connect.source;

/**
 * A state of the Kafka source task's state machine: planning where to resume, waiting for
 * snapshots, taking snapshots, or streaming. Each state has the data that only it needs. Times are
 * in terms of {@link System#nanoTime}.
 */
sealed interface TaskPhase {
  /**
   * The task has to decide where each partition resumes.
   *
   * @param isReadAgain whether stored offsets cannot be resumed, so that all data are read again
   */
  record Planning(boolean isReadAgain) implements TaskPhase {}

  /**
   * The task has changed its hub, and waits until Connect has stored the translated offsets. Events
   * of the new hub can show older states. A task that crashed after sending some, and resumed on
   * the former hub, would never send the newer states again.
   */
  record Switching(OffsetWait offsets) implements TaskPhase {}

  /** Snapshots are necessary, and begin after the configured delay. */
  record SnapshotsDue(long beginAt) implements TaskPhase {}

  /**
   * Snapshots are being read.
   *
   * @param resumeAt end of the pause after a failure, during which other partitions are streamed
   */
  record Snapshotting(long resumeAt) implements TaskPhase {}

  /** No partition needs a snapshot. */
  record Streaming() implements TaskPhase {}
}
