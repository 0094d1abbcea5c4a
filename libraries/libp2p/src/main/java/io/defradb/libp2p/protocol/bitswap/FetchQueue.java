package io.defradb.libp2p.protocol.bitswap;

import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent bitswap block fetches and queues the others. The capacity is
 * shared fairly among the origins, the peers that sessions initially prefer, in round-robin order,
 * so missing blocks of one peer do not delay those of others. Not thread-safe.
 */
final class FetchQueue {
  /** Guaranteed running and queued fetches per origin. */
  private static final int FAIR_ACTIVE = 32;

  private static final int FAIR_WAITING = 1024;

  private final FairShareLimiter<List<PeerId>> active;
  private final FairShareLimiter<List<PeerId>> waiting;
  private final Map<List<PeerId>, Deque<Fetch>> queues = new LinkedHashMap<>();

  FetchQueue(BitswapSettings settings) {
    this.active = new FairShareLimiter<>(settings.activeMax(), FAIR_ACTIVE);
    this.waiting = new FairShareLimiter<>(settings.waitingMax(), FAIR_WAITING);
  }

  /** Returns whether one more block may be requested; if so, call {@link #release} later. */
  boolean acquire(List<PeerId> origin) {
    return active.tryAcquire(origin);
  }

  void release(List<PeerId> origin) {
    active.release(origin);
  }

  /** Queues a fetch. Returns false if too many are queued. */
  boolean add(Fetch fetch) {
    List<PeerId> origin = fetch.group().origin();
    return waiting.tryAcquire(origin)
        && queues.computeIfAbsent(origin, _ -> new ArrayDeque<>()).add(fetch);
  }

  /** Removes and returns a fetch that may start now, as if by {@link #acquire}, or {@code null}. */
  @Nullable Fetch next() {
    Iterator<Map.Entry<List<PeerId>, Deque<Fetch>>> entries = queues.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<List<PeerId>, Deque<Fetch>> entry = entries.next();
      List<PeerId> origin = entry.getKey();
      if (active.tryAcquire(origin)) {
        Deque<Fetch> queue = entry.getValue();
        Fetch next = queue.remove();
        waiting.release(origin);
        entries.remove();
        if (!queue.isEmpty()) {
          queues.put(origin, queue); // at the end, for round-robin order
        }
        return next;
      }
    }
    return null;
  }

  /** Removes and returns the queued fetches of a session. */
  List<Fetch> remove(Fetch.Group group) {
    List<Fetch> removed = new ArrayList<>();
    Deque<Fetch> queue = queues.getOrDefault(group.origin(), new ArrayDeque<>());
    queue.removeIf(fetch -> fetch.group() == group && removed.add(fetch));
    removed.forEach(fetch -> waiting.release(group.origin()));
    if (queue.isEmpty()) {
      queues.remove(group.origin());
    }
    return removed;
  }
}
