package io.defradb.replication.follow;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.service.LinkServices;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Times retries with an exponential backoff. The first attempt is due at once. Not thread-safe. */
public final class RetryTimer {
  private final EventLoop loop;
  private final RandomGenerator random;
  private final long delayNanosMin;
  private final long delayNanosMax;
  private long delayNanos;
  private long dueNanos;

  /** Creates a backoff from a quarter of a second to half a minute. */
  public RetryTimer(LinkServices services) {
    this(services, Duration.ofMillis(250), Duration.ofSeconds(30));
  }

  /** Creates a backoff whose delay doubles from {@code min} to {@code max}. */
  public RetryTimer(LinkServices services, Duration min, Duration max) {
    this.loop = services.host().loop();
    this.random = services.random();
    this.delayNanosMin = min.toNanos();
    this.delayNanosMax = max.toNanos();
    this.dueNanos = loop.nanoTime();
  }

  /** Starts the next delay. It varies, so that devices do not return to a hub all at once. */
  public void backOff() {
    delayNanos = Math.min(Math.max(2 * delayNanos, delayNanosMin), delayNanosMax);
    dueNanos = loop.nanoTime() + random.nextLong(delayNanos / 2, delayNanos);
  }

  /** Makes the next attempt due now, and the next delay the shortest. */
  public void reset() {
    delayNanos = 0;
    dueNanos = loop.nanoTime();
  }

  /** Returns the time until the next attempt; zero if it is due. */
  public Duration left() {
    return Duration.ofNanos(Math.max(0, dueNanos - loop.nanoTime()));
  }
}
