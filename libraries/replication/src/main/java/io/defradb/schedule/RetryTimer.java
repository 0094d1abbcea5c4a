package io.defradb.schedule;

import io.defradb.retry.Backoff;
import java.time.Duration;

/**
 * Applies a {@link Backoff} for a caller that runs its attempts itself, such as a loop over long
 * polls. The first attempt is due at once. Not thread-safe.
 */
public final class RetryTimer {
  private final Scheduler scheduler;
  private final Backoff backoff;
  private int failures;
  private long due;

  public RetryTimer(Scheduler scheduler, Backoff backoff) {
    this.scheduler = scheduler;
    this.backoff = backoff;
  }

  /** Starts the next delay, and returns it. */
  public Duration backOff() {
    Duration delay = backoff.delay(failures++, scheduler.random());
    due = scheduler.now() + delay.toNanos();
    return delay;
  }

  /** Makes the next attempt due now, and the next delay the shortest. */
  public void reset() {
    failures = 0;
    due = 0;
  }

  public boolean hasFailed() {
    return failures > 0;
  }

  /** Returns the time until the next attempt; zero if it is due. */
  public Duration left() {
    return Duration.ofNanos(Math.max(0, due - scheduler.now()));
  }
}
