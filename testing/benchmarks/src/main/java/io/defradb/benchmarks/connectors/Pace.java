package io.defradb.benchmarks.connectors;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A rate limiter that makes a benchmark's operations run at a constant rate, counted from the
 * creation of the instance. Thread-safe.
 */
final class Pace {
  private final long began = System.nanoTime();
  private final int perSecond;

  Pace(int perSecond) {
    this.perSecond = perSecond;
  }

  /**
   * Waits until operation {@code number} is due, starting at 0. Returns immediately if it is late.
   */
  void await(long number) {
    long due = began + TimeUnit.SECONDS.toNanos(number) / perSecond;
    for (long rest = due - System.nanoTime(); rest > 0; rest = due - System.nanoTime()) {
      LockSupport.parkNanos(rest);
    }
  }
}
