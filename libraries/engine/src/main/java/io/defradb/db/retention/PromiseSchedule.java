package io.defradb.db.retention;

/**
 * Says when a node asks its keepers for promises. It asks rarely, because each request costs a
 * keeper a sync of its disk, and a hub has many devices. Not thread-safe.
 */
final class PromiseSchedule {
  /** A pass begins whenever this share of the size limit has been written. */
  private static final double SHARE = 0.02;

  private static final int PAUSE_ROUNDS_MAX = 60 * Retention.ROUNDS_PER_SECOND;

  /** The size at the start of the last pass, less the bytes that were freed since. */
  private long coveredBytes;

  /** The entry that the running pass must reach; 0 between passes. */
  private long goalSeq;

  private long nextRound;
  private int pauseRounds;

  /** Returns whether a new pass begins. */
  boolean begins(long size, long maxBytes, long lastSeq) {
    coveredBytes = Math.min(coveredBytes, size);
    if (size - coveredBytes < maxBytes * SHARE) {
      return false;
    }
    boolean isNew = goalSeq == 0;
    coveredBytes = size;
    goalSeq = lastSeq;
    return isNew;
  }

  boolean isDue(long round) {
    return goalSeq > 0 && round >= nextRound;
  }

  void noteFreed(long bytes) {
    coveredBytes = Math.max(0, coveredBytes - bytes);
  }

  /** Records how far a step has come. */
  void advance(long seq, boolean isBlocked, long round) {
    goalSeq = seq >= goalSeq ? 0 : goalSeq;
    pauseRounds = isBlocked ? Math.min(2 * pauseRounds + 1, PAUSE_ROUNDS_MAX) : 0;
    nextRound = round + pauseRounds;
  }
}
