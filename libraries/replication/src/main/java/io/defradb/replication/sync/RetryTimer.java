package io.defradb.replication.sync;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Times the retries of a link, with a backoff from a quarter of a second to half a minute. Not
 * thread-safe.
 */
final class RetryTimer {
  private static final long DELAY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private long delayNanos;
  private long dueNanos = System.nanoTime();

  /** Starts the next delay. It varies, so that devices do not return to a hub all at once. */
  void backOff() {
    delayNanos = Math.min(Math.max(2 * delayNanos, DELAY_NANOS_MIN), DELAY_NANOS_MAX);
    dueNanos = System.nanoTime() + ThreadLocalRandom.current().nextLong(delayNanos / 2, delayNanos);
  }

  /** Makes the next attempt due now, and the next delay the shortest. */
  void reset() {
    delayNanos = 0;
    dueNanos = System.nanoTime();
  }

  Duration left() {
    return Duration.ofNanos(Math.max(0, dueNanos - System.nanoTime()));
  }
}
