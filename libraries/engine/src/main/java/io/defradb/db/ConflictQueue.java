package io.defradb.db;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats conflicting transactions one after the other, and lets no new transaction overtake them.
 * Otherwise some of many writers of one document would lose every attempt. Transactions do not wait
 * while there is no conflict. Thread-safe.
 */
public final class ConflictQueue {
  /** The queue is bypassed while one transaction has taken longer. */
  private static final Duration TURN_MAX = Duration.ofSeconds(1);

  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private final ReentrantLock turn = new ReentrantLock(true);
  private final AtomicInteger retrying = new AtomicInteger();
  private final LongSupplier nanoClock;
  private volatile long turnBegan;

  public ConflictQueue(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Runs work as {@link ConflictRetry#run} does. */
  public <T extends @Nullable Object> T run(int retriesMax, Supplier<T> work) {
    if (retrying.get() > 0 && awaitTurn()) {
      turn.unlock();
    }
    try {
      return work.get();
    } catch (DefraException e) {
      if (e.code() != ErrorCode.TXN_CONFLICT || retriesMax <= 0) {
        throw e;
      }
    }
    retrying.incrementAndGet();
    boolean hasTurn = awaitTurn();
    try {
      return new ConflictRetry(retriesMax - 1).run(work);
    } finally {
      retrying.decrementAndGet();
      if (hasTurn) {
        turn.unlock();
      }
    }
  }

  private boolean awaitTurn() {
    if (turn.isLocked() && nanoClock.getAsLong() - turnBegan > TURN_MAX.toNanos()) {
      return false;
    }
    try {
      boolean isTaken = turn.tryLock(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
      if (isTaken) {
        turnBegan = nanoClock.getAsLong();
      }
      return isTaken;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
