package io.defradb.replication.service.sync;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Wakes the threads of a sync, and stops them. They are never interrupted, because an interrupt
 * would close the files that they write. Thread-safe.
 */
public final class Signal {
  static final Duration NO_TIMEOUT = ChronoUnit.FOREVER.getDuration();

  private long count;
  private boolean isClosed;

  /** Lets waiting threads check their conditions again. */
  public synchronized void raise() {
    count++;
    notifyAll();
  }

  /** Returns how often the signal was raised. */
  synchronized long count() {
    return count;
  }

  /** Ends all present and future waits with a {@link CancellationException}. */
  synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** Waits until a condition holds or the time has passed, and returns whether it holds. */
  synchronized boolean await(BooleanSupplier condition, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    while (!isClosed) {
      boolean isMet = condition.getAsBoolean();
      long left = deadline - System.nanoTime();
      if (isMet || left <= 0) {
        return isMet;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    throw new CancellationException("the sync is closed");
  }

  /** Returns the result of an operation that has a timeout of its own, or throws its failure. */
  <T> T join(CompletionStage<T> operation) throws InterruptedException {
    CompletableFuture<T> result = operation.toCompletableFuture();
    var _ = result.whenComplete((value, failure) -> raise());
    await(result::isDone, NO_TIMEOUT);
    try {
      return result.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }
}
