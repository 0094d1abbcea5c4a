package io.defradb.connect.source.stream;

import java.time.Duration;

/**
 * Wakes a waiting Kafka source task when any of its background readers has fetched a page of the
 * node's change feed. Safe for use by many threads.
 */
public final class PageArrivalSignal {
  private long count;

  /**
   * Returns the number of arrivals. Call it before checking for data, so that no arrival is missed
   * before the wait.
   */
  public synchronized long count() {
    return count;
  }

  /** Records a new page, or the end of reading. */
  synchronized void add() {
    count++;
    notifyAll();
  }

  /** Returns when there were more than {@code seen} arrivals, or after the timeout. */
  public synchronized void awaitAfter(long seen, Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (long rest = timeout.toNanos(); count == seen && rest > 0; ) {
      wait(rest / 1_000_000, (int) (rest % 1_000_000));
      rest = end - System.nanoTime();
    }
  }
}
