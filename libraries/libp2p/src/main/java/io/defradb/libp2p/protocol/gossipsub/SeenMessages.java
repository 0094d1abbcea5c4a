package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A bounded, expiring set of the IDs of recent gossipsub messages, used to drop duplicates. Each ID
 * expires a fixed time after it was added, and the oldest are evicted above a maximum number.
 * Thread-safe, because connections check it on their own event loops before they verify signatures.
 */
final class SeenMessages {
  private final Map<Bytes, Long> seenAt = new LinkedHashMap<>();
  private final long ttlNanos;
  private final int countMax;

  SeenMessages(Duration ttl, int countMax) {
    this.ttlNanos = ttl.toNanos();
    this.countMax = countMax;
  }

  synchronized boolean has(Bytes id) {
    return seenAt.containsKey(id);
  }

  /** Adds an ID. Returns false if it was present already; its expiry is then unchanged. */
  synchronized boolean add(Bytes id, long now) {
    if (seenAt.putIfAbsent(id, now) != null) {
      return false;
    }
    if (seenAt.size() > countMax) {
      Iterator<Bytes> oldest = seenAt.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
    return true;
  }

  synchronized void forgetOld(long now) {
    Iterator<Long> times = seenAt.values().iterator();
    while (times.hasNext() && now - times.next() >= ttlNanos) {
      times.remove();
    }
  }
}
