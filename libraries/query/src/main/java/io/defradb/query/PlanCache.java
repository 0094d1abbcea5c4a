package io.defradb.query;

import io.defradb.cache.LruMap;
import io.defradb.db.Catalog;
import io.defradb.query.plan.Planner;
import io.defradb.query.plan.RootPlan;
import io.defradb.request.Request;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of query plans, so that a parsed request that runs repeatedly is planned only once.
 * It holds the plans of the {@value #PLANS_MAX} most recently used requests, keyed by request
 * identity. It holds requests weakly and plans a request again after the catalog has changed. Safe
 * for use by many threads.
 */
final class PlanCache {
  private static final int PLANS_MAX = 1024;

  private final Planner planner;
  private final Map<Key, Planned> plans = new LruMap<>(PLANS_MAX);

  /** The keys whose requests cannot run again. Their plans can hold large values of mutations. */
  private final ReferenceQueue<Request> collected = new ReferenceQueue<>();

  PlanCache(Planner planner) {
    this.planner = planner;
  }

  List<RootPlan> plan(Request request, Catalog catalog) {
    Key key = new Key(request, collected);
    Planned known = known(key);
    if (known != null && known.generation == catalog.generation()) {
      return known.plans;
    }
    Planned planned = new Planned(catalog.generation(), planner.plan(request, catalog));
    keep(key, planned);
    return planned.plans;
  }

  private @Nullable Planned known(Key key) {
    synchronized (plans) {
      return plans.get(key);
    }
  }

  private void keep(Key key, Planned planned) {
    synchronized (plans) {
      for (Object dead = collected.poll(); dead != null; dead = collected.poll()) {
        plans.remove((Key) dead);
      }
      plans.put(key, planned);
    }
  }

  private record Planned(long generation, List<RootPlan> plans) {}

  /**
   * A weak reference to a request, compared by identity. Once the request is collected, the key
   * equals only itself until it is removed.
   */
  private static final class Key extends WeakReference<Request> {
    private final int hash;

    Key(Request request, ReferenceQueue<Request> collected) {
      super(request, collected);
      hash = System.identityHashCode(request);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // compares referents by identity
    public boolean equals(@Nullable Object other) {
      return this == other || other instanceof Key key && get() != null && get() == key.get();
    }
  }
}
