package io.defradb.graphql;

import io.defradb.graphql.schema.TypeSystem;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Caches the GraphQL schemas generated for the most recent sets of collections, so that requests do
 * not generate them again. Safe for use by many threads.
 *
 * <p>A set is identified by its members and not by the catalog's generation. Generations are not
 * unique: a discarded transaction and a later committed one can share a generation but differ in
 * collections, and a purged store starts counting again.
 */
final class TypeSystemCache {
  private static final int KEPT_MAX = 4;

  /**
   * The types of one set of collections.
   *
   * @param number unique among all sets in this process
   */
  record Known(List<CollectionVersion> active, TypeSystem types, long number) {
    @SuppressWarnings("ReferenceEquality") // comparing by value is slow and rarely needed
    private boolean isOf(List<CollectionVersion> others) {
      if (active == others) {
        return true;
      }
      if (active.size() != others.size()) {
        return false;
      }
      for (int i = 0; i < active.size(); i++) {
        if (active.get(i) != others.get(i)) {
          return false;
        }
      }
      return true;
    }
  }

  private final AtomicLong numbers = new AtomicLong();
  private volatile List<Known> recent = List.of();

  Known of(List<CollectionVersion> active) {
    for (Known known : recent) {
      if (known.isOf(active)) {
        return known;
      }
    }
    var made = new Known(active, new TypeSystem(active), numbers.incrementAndGet());
    keep(made);
    return made;
  }

  private synchronized void keep(Known made) {
    var kept = new ArrayList<Known>(KEPT_MAX);
    kept.add(made);
    kept.addAll(recent.subList(0, Math.min(recent.size(), KEPT_MAX - 1)));
    recent = List.copyOf(kept);
  }
}
