package io.defradb.libp2p.host;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the concurrent use of a resource that many peers share, while guaranteeing each peer a
 * minimum share. When the resource is exhausted, only peers below their guaranteed share can
 * acquire more of it, so a greedy peer cannot exclude the others. Thread-safe.
 *
 * @param <T> identifies the user of the resource, such as a peer or a network
 */
public final class FairShareLimiter<T> {
  private final int countMax;
  private final int fairCount;
  private final Map<T, Integer> taken = new HashMap<>();
  private int count;

  /**
   * Creates a limiter for {@code countMax} permits, where every user can always acquire {@code
   * fairCount}.
   */
  public FairShareLimiter(int countMax, int fairCount) {
    this.countMax = countMax;
    this.fairCount = fairCount;
  }

  /** Acquires one permit and returns whether it was available. Return it with {@link #release}. */
  public boolean tryAcquire(T who) {
    return tryAcquire(who, 1);
  }

  /** Acquires all of {@code places} permits or none, and returns whether they were available. */
  public synchronized boolean tryAcquire(T who, int places) {
    int own = taken.getOrDefault(who, 0);
    if (count + places > countMax && own + places > fairCount) {
      return false;
    }
    taken.put(who, own + places);
    count += places;
    return true;
  }

  public void release(T who) {
    release(who, 1);
  }

  /** Returns {@code places} permits that {@code who} acquired. */
  public synchronized void release(T who, int places) {
    taken.computeIfPresent(who, (_, own) -> own == places ? null : own - places);
    count -= places;
  }
}
