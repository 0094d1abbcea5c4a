package io.defradb.sourcehub.chain;

import java.time.Duration;

/**
 * Tracks the highest known block. A node of the chain that is cut off from the others still
 * responds, but knows nothing of later revocations. Thread-safe.
 */
final class BlockProgress {
  private final Duration pauseMax;
  private long highest;
  private long reachedNanos = System.nanoTime();

  BlockProgress(Duration pauseMax) {
    this.pauseMax = pauseMax;
  }

  synchronized long highest() {
    return highest;
  }

  synchronized void note(long height) {
    if (height > highest) {
      highest = height;
      reachedNanos = System.nanoTime();
    }
  }

  /** Throws BUSY if the highest block has stayed the same for too long. */
  synchronized void requireRecent() {
    if (System.nanoTime() - reachedNanos > pauseMax.toNanos()) {
      throw ChainErrors.unavailable(
          "no block has followed block " + highest + " for " + pauseMax.toSeconds() + " s");
    }
  }
}
