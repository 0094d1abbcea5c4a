package io.defradb.db.txn;

import io.defradb.db.overlay.LongSet;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Delays the commits with which a schema change has conflicted, while its thread repeats it. A
 * change that reads all documents of a collection, as for an index, would otherwise lose every
 * attempt against steady writes. Thread-safe.
 */
final class Precedence {
  /** The delay ends after this time plus a multiple of the failed attempt's duration. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final int ATTEMPTS_OF_PATIENCE = 4;

  private final Thread owner = Thread.currentThread();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final LongSet reads;
  private final long deadlineNanos;

  Precedence(StoreTransaction failed) {
    long now = System.nanoTime();
    this.reads = failed.overlay().reads();
    this.deadlineNanos =
        now + PATIENCE.toNanos() + ATTEMPTS_OF_PATIENCE * (now - failed.beganNanos());
  }

  /** Waits for the end if a transaction writes what the schema change reads. Throws BUSY. */
  void await(EncodedTransaction other) {
    if (Thread.currentThread() == owner
        || Arrays.stream(other.written()).noneMatch(reads::contains)) {
      return;
    }
    try {
      boolean unused = ended.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DefraException(ErrorCode.BUSY, "the write has waited for a schema change", e);
    }
  }

  void end() {
    ended.countDown();
  }
}
