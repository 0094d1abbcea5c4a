package io.defradb.libp2p.host;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A fixed-window rate limiter for libp2p events such as AutoNAT requests, with one limit per peer
 * or network and one overall limit. Thread-safe.
 *
 * @param <T> identifies the source, such as a peer or a network
 */
public final class RateLimiter<T> {
  private final long periodNanos;
  private final int ofOneMax;
  private final int max;
  private final Map<T, Integer> counts = new HashMap<>();
  private int count;
  private long beginNanos;

  /** Creates a limiter whose first period begins now. */
  public RateLimiter(Duration period, int ofOneMax, int max, long nowNanos) {
    this.periodNanos = period.toNanos();
    this.ofOneMax = ofOneMax;
    this.max = max;
    this.beginNanos = nowNanos;
  }

  /** Creates a limiter for periods of a minute. */
  public static <T> RateLimiter<T> ofMinute(int ofOneMax, int max, long nowNanos) {
    return new RateLimiter<>(Duration.ofMinutes(1), ofOneMax, max, nowNanos);
  }

  /** Counts an event and returns true if it is within the limits. */
  public synchronized boolean tryAcquire(T source, long nowNanos) {
    if (nowNanos - beginNanos > periodNanos) {
      beginNanos = nowNanos;
      counts.clear();
      count = 0;
    }
    int ofOne = counts.getOrDefault(source, 0);
    if (ofOne >= ofOneMax || count >= max) {
      return false;
    }
    counts.put(source, ofOne + 1);
    count++;
    return true;
  }
}
