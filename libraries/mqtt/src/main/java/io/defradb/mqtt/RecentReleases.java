package io.defradb.mqtt;

import io.defradb.cache.LruMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Knows the packet IDs that were released just before a connection broke. The broker may have
 * missed their confirmations. Thread-safe.
 */
final class RecentReleases {

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int IDS_MAX = 4_096;

  private final Map<Integer, Long> releasedNanos = new LruMap<>(IDS_MAX);
  private final Set<Integer> unconfirmed = new HashSet<>();
  private boolean isAfterBreak = true;

  synchronized void note(int id) {
    releasedNanos.put(id, System.nanoTime());
    unconfirmed.remove(id);
  }

  /** Returns whether no message of this connection has had a new packet ID yet. */
  synchronized boolean isAfterBreak() {
    return isAfterBreak;
  }

  synchronized void noteNewIds() {
    isAfterBreak = false;
  }

  synchronized void noteBreak() {
    isAfterBreak = true;
    long now = System.nanoTime();
    releasedNanos.forEach((id, nanos) -> {
      if (now - nanos < WINDOW_NANOS) {
        unconfirmed.add(id);
      }
    });
    releasedNanos.clear();
  }

  synchronized boolean mayBeUnconfirmed(int id) {
    return unconfirmed.contains(id);
  }
}
