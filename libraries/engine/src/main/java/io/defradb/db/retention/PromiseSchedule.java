package io.defradb.db.retention;

import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Says when a node asks its keepers for promises. It asks rarely, because each request costs a
 * keeper a sync of its disk, and a hub has many devices. Not thread-safe.
 */
final class PromiseSchedule {
  /** A pass begins whenever this share of the size limit has been written. */
  private static final double SHARE = 0.02;

  private static final int PAUSE_ROUNDS_MAX = 60 * Retention.ROUNDS_PER_SECOND;

  /** An incomplete pass is repeated after 10 seconds, and then after twice the last pause. */
  private static final int REPEAT_ROUNDS = 10 * Retention.ROUNDS_PER_SECOND;

  /** A keeper may never get some documents, for example those outside a filter. */
  private static final int REPEATS_MAX = 6;

  private static final int STALLED_ROUNDS = 300 * Retention.ROUNDS_PER_SECOND;

  private final IntSupplier countConnected;

  /** The size at the start of the last pass, less the bytes that were freed since. */
  private long coveredBytes;

  /** The entry that the running pass must reach; 0 between passes. */
  private long goalSeq;

  private long nextRound;
  private int pauseRounds;
  private long reachedSeq;
  private long progressRound;
  private String blockingReason = "";

  /** The number of keepers that were connected when the pause began. */
  private int connectedKeepers;

  private int repeats;
  private long repeatRound = Long.MAX_VALUE;

  /** {@code countConnected} returns the number of connected keepers. */
  PromiseSchedule(IntSupplier countConnected) {
    this.countConnected = countConnected;
  }

  /** Returns whether a new pass begins. */
  boolean begins(long size, long maxBytes, long lastSeq, long round) {
    coveredBytes = Math.min(coveredBytes, size);
    boolean isNew = goalSeq == 0;
    boolean hasGrown = size - coveredBytes >= maxBytes * SHARE;
    if (!hasGrown && !(isNew && round >= repeatRound)) {
      return false;
    }
    repeats = hasGrown ? 0 : repeats + 1;
    repeatRound = isNew ? Long.MAX_VALUE : repeatRound;
    coveredBytes = size;
    goalSeq = lastSeq;
    return isNew;
  }

  /** A pause ends when a keeper connects, because a device may be connected only briefly. */
  boolean isDue(long round) {
    if (goalSeq > 0 && round < nextRound && countConnected.getAsInt() > connectedKeepers) {
      pauseRounds = 0;
      nextRound = round;
    }
    return goalSeq > 0 && round >= nextRound;
  }

  void noteFreed(long bytes) {
    coveredBytes = Math.max(0, coveredBytes - bytes);
  }

  /** Records that the pass has left out documents, which a keeper may still get from another. */
  void noteIncomplete(long round) {
    repeatRound =
        repeats < REPEATS_MAX ? round + ((long) REPEAT_ROUNDS << repeats) : Long.MAX_VALUE;
  }

  /** Returns why the pass has not advanced for minutes, if so. */
  Optional<String> obstacle(long round) {
    return Optional.of(blockingReason)
        .filter(reason -> !reason.isEmpty() && round >= progressRound + STALLED_ROUNDS);
  }

  /** Records how far a step has come, and what has blocked it; empty if nothing has. */
  void advance(long seq, String reason, long round) {
    boolean isBlocked = !reason.isEmpty();
    progressRound = seq != reachedSeq || blockingReason.isEmpty() ? round : progressRound;
    reachedSeq = seq;
    blockingReason = seq >= goalSeq ? "" : reason;
    goalSeq = seq >= goalSeq ? 0 : goalSeq;
    pauseRounds = isBlocked ? Math.min(2 * pauseRounds + 1, PAUSE_ROUNDS_MAX) : 0;
    nextRound = round + pauseRounds;
    connectedKeepers = countConnected.getAsInt();
  }
}
