package io.defradb.quickstart;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Handles Ctrl-C in the quickstart: stops the working thread before the resources that it uses are
 * closed. The working thread creates the instance and calls {@link #leave} at the end; {@link #end}
 * may be called by any thread.
 */
final class Interruption {
  private static final Duration LEAVE_WAIT = Duration.ofSeconds(10);

  private final Thread working = Thread.currentThread();
  private final CountDownLatch left = new CountDownLatch(1);
  private volatile boolean isRequested;

  /**
   * Returns whether the user has requested the end. Exceptions of the work are then consequences of
   * the interruption.
   */
  boolean isRequested() {
    return isRequested;
  }

  /** Marks the work as ended, whether it was interrupted or not. */
  void leave() {
    left.countDown();
  }

  /**
   * Interrupts the work and waits a limited time for its end. Returns false if no work was running.
   */
  boolean end() {
    if (left.getCount() == 0) {
      return false;
    }
    isRequested = true;
    working.interrupt();
    try {
      if (!left.await(LEAVE_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        working.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return true;
  }
}
