package io.defradb.db.location;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the stored runs of the index. A new run is written first, then one batch replaces the
 * manifest, and the runs that it no longer names are deleted last. Thread-safe.
 */
final class StoredRuns {
  private static final int ENTRY_BYTES = 6;

  private final KeyValueStore store;
  private final Set<Long> unfinished = new HashSet<>();
  private volatile IndexManifest manifest;
  private long nextId;

  /** Whether a crash or a failure may have left the pages of runs that no manifest names. */
  private boolean hasOrphans = true;

  private long obsoleteFrom = Long.MAX_VALUE;
  private long obsoleteBytes;

  StoredRuns(KeyValueStore store, IndexManifest manifest) {
    this.store = store;
    this.manifest = manifest;
    manifest.runs().forEach(run -> nextId = Math.max(nextId, run.id + 1));
  }

  IndexManifest manifest() {
    return manifest;
  }

  /**
   * Writes a run, and stores the manifest that includes it.
   *
   * @param base all its records have greater numbers
   * @param change returns the next manifest. It receives {@code null} for a run without entries
   */
  void write(
      long base,
      Runnable betweenBatches,
      Consumer<RunWriter> content,
      BiFunction<IndexManifest, @Nullable IndexRun, IndexManifest> change) {
    long id = begin();
    boolean isStored = false;
    try {
      var writer = new RunWriter(store, id, base, betweenBatches);
      content.accept(writer);
      commit(writer, change);
      isStored = true;
    } finally {
      end(id, isStored);
    }
  }

  private synchronized long begin() {
    if (hasOrphans) {
      deleteOrphans();
      hasOrphans = false;
    }
    unfinished.add(nextId);
    return nextId++;
  }

  private synchronized void end(long id, boolean isStored) {
    unfinished.remove(id);
    hasOrphans |= !isStored;
  }

  private synchronized void commit(
      RunWriter writer, BiFunction<IndexManifest, @Nullable IndexRun, IndexManifest> change) {
    IndexManifest before = manifest;
    IndexManifest next = change.apply(before, writer.finish());
    next.addTo(writer.batch());
    store.write(writer.batch(), Durability.OS);
    manifest = next; // from now on, new snapshots do not need what is deleted below
    var deletions = new WriteBatch();
    for (IndexRun run : before.runs()) {
      if (!next.runs().contains(run)) {
        delete(IndexRun.range(run.id, run.id + 1), deletions);
        obsoleteFrom = Math.min(obsoleteFrom, run.id);
        obsoleteBytes += (long) run.size * ENTRY_BYTES;
      }
    }
    write(deletions);
  }

  private void deleteOrphans() {
    var kept = new TreeSet<>(unfinished);
    manifest.runs().forEach(run -> kept.add(run.id));
    kept.add(Long.MAX_VALUE);
    var deletions = new WriteBatch();
    long from = 0;
    try (Snapshot snapshot = store.snapshot()) {
      for (long id : kept) {
        KeyRange gap = IndexRun.range(from, id);
        if (from < id && hasPages(snapshot, gap)) {
          delete(gap, deletions);
          obsoleteFrom = Math.min(obsoleteFrom, from);
        }
        from = id + 1;
      }
    }
    write(deletions);
  }

  private static boolean hasPages(Snapshot snapshot, KeyRange range) {
    try (Cursor pages = snapshot.cursor(ColumnFamilies.BLOCK_INDEX, range, false)) {
      return pages.next();
    }
  }

  private static void delete(KeyRange range, WriteBatch batch) {
    batch.deleteRange(ColumnFamilies.BLOCK_INDEX, range.from(), Objects.requireNonNull(range.to()));
  }

  private void write(WriteBatch deletions) {
    if (!deletions.isEmpty()) {
      deletions.setFreeingSpace(true);
      store.write(deletions, Durability.OS);
    }
  }

  /** See {@link BlockIndex#takeObsolete}. */
  synchronized Optional<KeyRange> takeObsolete(long bytesMin) {
    if (obsoleteFrom == Long.MAX_VALUE || obsoleteBytes < bytesMin) {
      return Optional.empty();
    }
    KeyRange range = IndexRun.range(obsoleteFrom, Long.MAX_VALUE);
    obsoleteFrom = Long.MAX_VALUE;
    obsoleteBytes = 0;
    return Optional.of(range);
  }
}
