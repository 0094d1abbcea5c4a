package io.defradb.connect.source;

import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Waits until Connect has stored the offsets that some heartbeats carry. Connect stores none for a
 * heartbeat that a transform drops. It reports a tolerated failure of the producer in the same way
 * but can store that offset, so the wait fails only after further commits. For the task's thread.
 */
final class OffsetWait {
  private static final int COMMITS_MAX = 3;

  /** The limit for a worker that commits nothing while it has no records. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  private final Map<SourcePartition, SourceOffset> offsets;
  private final Acknowledgements acknowledgements;
  private long seenCommits;
  private int commitsSinceDrop;
  private long giveUpAt = System.nanoTime() + WAIT_MAX.toNanos();

  OffsetWait(
      Map<SourcePartition, SourceOffset> offsets,
      List<SourceRecord> heartbeats,
      Acknowledgements acknowledgements) {
    this.offsets = offsets;
    this.acknowledgements = acknowledgements;
    offsets.keySet().forEach(acknowledgements::forget);
    acknowledgements.await(heartbeats);
  }

  /**
   * Returns whether the offsets are stored.
   *
   * @throws ConnectException if they never will be
   */
  boolean isOver(Supplier<Map<SourcePartition, SourceOffset>> stored) {
    long commits = acknowledgements.commits();
    if (stored.get().entrySet().containsAll(offsets.entrySet())) {
      offsets.keySet().forEach(acknowledgements::forget);
      return true;
    }
    if (offsets.keySet().stream().noneMatch(acknowledgements::hasDropped)) {
      giveUpAt = System.nanoTime() + WAIT_MAX.toNanos();
    } else if (commits > seenCommits) {
      commitsSinceDrop++;
    }
    seenCommits = commits;
    if (commitsSinceDrop >= COMMITS_MAX || System.nanoTime() - giveUpAt > 0) {
      throw new ConnectException(
          "The task cannot continue on another hub, because Kafka Connect has not stored the offsets of its heartbeats."
              + " A transform has dropped them, or errors.tolerance=all has skipped them after an error of a transform,"
              + " the converter or the producer. Let the records of the heartbeat topic pass, and restart the task.");
    }
    return false;
  }
}
