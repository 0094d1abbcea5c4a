package io.defradb.sourcehub;

import io.defradb.sourcehub.chain.AcpQueries;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest view of each resource. A view is used for the cache time, and until a
 * transaction of this node is confirmed. Concurrent callers share one request. Thread-safe.
 */
final class ResourceViews {
  private final AcpQueries queries;
  private final long cacheNanos;
  private final LongSupplier confirmedHeight;
  private final LongSupplier lastSeq;
  private final Map<ResourceId, Slot> slots = new ConcurrentHashMap<>();

  private static final class Slot {
    final Lock reading = new ReentrantLock();
    volatile @Nullable ResourceView view;
  }

  ResourceViews(
      AcpQueries queries, Duration cacheTime, LongSupplier confirmedHeight, LongSupplier lastSeq) {
    this.queries = queries;
    this.cacheNanos = cacheTime.toNanos();
    this.confirmedHeight = confirmedHeight;
    this.lastSeq = lastSeq;
  }

  /** Returns a valid view; throws BUSY if there is none and the chain fails. */
  ResourceView current(ResourceId resource, Runnable waiting) {
    return find(resource, view -> true, waiting);
  }

  /** Returns a valid view that was requested after a value of {@link System#nanoTime}. */
  ResourceView newerThan(ResourceId resource, long nanos, Runnable waiting) {
    return find(resource, view -> view.isNewerThan(nanos), waiting);
  }

  /** Forgets the views of resources that protect no collection any more. */
  void retain(Set<ResourceId> resources) {
    slots.keySet().retainAll(resources);
  }

  private ResourceView find(
      ResourceId resource, Predicate<ResourceView> suffices, Runnable waiting) {
    Slot slot = slots.computeIfAbsent(resource, _ -> new Slot());
    ResourceView view = slot.view;
    if (view != null && isValid(view) && suffices.test(view)) {
      return view;
    }
    queries.connection().acquire(slot.reading, waiting);
    try {
      view = slot.view;
      if (view == null || !isValid(view) || !suffices.test(view)) {
        view = new ResourceView(queries, resource, lastSeq.getAsLong());
        slot.view = view;
      }
      return view;
    } finally {
      slot.reading.unlock();
    }
  }

  private boolean isValid(ResourceView view) {
    return view.ageNanos() < cacheNanos && view.height() >= confirmedHeight.getAsLong();
  }
}
