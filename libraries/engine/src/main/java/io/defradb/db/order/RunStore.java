package io.defradb.db.order;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stores the manifests and runs of all orders. A run becomes visible with the manifest that lists
 * it, and is deleted in the batch that replaces that manifest. After a failure, open a new
 * instance. Not thread-safe.
 */
final class RunStore {
  /** Smaller runs are deleted page by page, because many deleted ranges slow down all reads. */
  private static final int RANGE_PAGES_MIN = 1024;

  private final KeyValueStore store;
  private final Map<String, Manifest> manifests = new TreeMap<>();
  private final AtomicLong unusedRun;

  /**
   * Reads the manifests, and deletes the pages that interrupted work has left.
   *
   * @param unusedRun the least ID that no earlier instance has given to a run
   */
  RunStore(KeyValueStore store, AtomicLong unusedRun) {
    this.unusedRun = unusedRun;
    long nextRun = 0;
    this.store = store;
    var batch = new WriteBatch();
    try (Snapshot snapshot = store.snapshot();
        Cursor stored =
            snapshot.cursor(ColumnFamilies.LOCAL, KeyRange.prefix(OrderKeys.manifest("")), false)) {
      Set<Long> listed = new TreeSet<>();
      while (stored.next()) {
        Manifest manifest = Manifest.decode(stored.value());
        if (manifest == null) {
          batch.delete(ColumnFamilies.LOCAL, stored.key());
        } else {
          manifests.put(OrderKeys.orderId(stored.key()), manifest);
          manifest.runs().forEach(run -> listed.add(run.id()));
        }
      }
      for (long run : listed) {
        deleteUnlisted(snapshot, nextRun, run, batch);
        nextRun = run + 1;
      }
      deleteUnlisted(snapshot, nextRun, Long.MAX_VALUE, batch);
    }
    unusedRun.accumulateAndGet(nextRun, Math::max);
    write(batch, List.of());
  }

  private static void deleteUnlisted(
      Snapshot snapshot, long fromRun, long toRun, WriteBatch batch) {
    byte[] from = OrderKeys.firstPage(fromRun);
    byte[] to = OrderKeys.firstPage(toRun);
    try (Cursor pages = snapshot.cursor(ColumnFamilies.LOCAL, new KeyRange(from, to), false)) {
      if (pages.next()) {
        batch.deleteRange(ColumnFamilies.LOCAL, from, to);
      }
    }
  }

  @Nullable Manifest manifest(String orderId) {
    return manifests.get(orderId);
  }

  RunWriter newRun() {
    return new RunWriter(store, unusedRun.getAndIncrement());
  }

  Snapshot snapshot() {
    return store.snapshot();
  }

  /** Replaces a manifest, and deletes the runs that it no longer lists. */
  void publish(String orderId, Manifest manifest) {
    Manifest old = manifests.put(orderId, manifest);
    List<Run> unused = new ArrayList<>(old == null ? List.of() : old.runs());
    unused.removeAll(manifest.runs());
    write(
        new WriteBatch().put(ColumnFamilies.LOCAL, OrderKeys.manifest(orderId), manifest.encode()),
        unused);
  }

  /** Lets an order take the place of another order, whose runs are deleted. */
  void rename(String orderId, String replacedId) {
    Manifest manifest = Objects.requireNonNull(manifests.remove(orderId));
    Manifest replaced = manifests.put(replacedId, manifest);
    write(
        new WriteBatch()
            .delete(ColumnFamilies.LOCAL, OrderKeys.manifest(orderId))
            .put(ColumnFamilies.LOCAL, OrderKeys.manifest(replacedId), manifest.encode()),
        replaced == null ? List.of() : replaced.runs());
  }

  /** Deletes all other orders. */
  void retain(Set<String> orderIds) {
    manifests.forEach((id, manifest) -> {
      if (!orderIds.contains(id)) {
        write(
            new WriteBatch().delete(ColumnFamilies.LOCAL, OrderKeys.manifest(id)), manifest.runs());
      }
    });
    manifests.keySet().retainAll(orderIds);
  }

  /** Deletes runs that no manifest has listed. */
  void discard(List<Run> runs) {
    write(new WriteBatch(), runs);
  }

  private void write(WriteBatch batch, List<Run> deleted) {
    for (Run run : deleted) {
      if (run.pages(0) >= RANGE_PAGES_MIN) {
        batch.deleteRange(
            ColumnFamilies.LOCAL, OrderKeys.firstPage(run.id()), OrderKeys.firstPage(run.id() + 1));
        continue;
      }
      for (int level = run.rootLevel(); level >= 0; level--) {
        for (long page = run.pages(level) - 1; page >= 0; page--) {
          batch.delete(ColumnFamilies.LOCAL, OrderKeys.page(run.id(), level, page));
        }
      }
    }
    if (!batch.isEmpty()) {
      store.write(batch, Durability.OS);
    }
  }
}
