package io.defradb.db.order;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes sorted entries as the pages of a new run, in small batches. Not thread-safe. */
final class RunWriter {
  private static final int BATCH_PAGES = 16;

  private final KeyValueStore store;
  private final long id;
  private final List<Level> levels = new ArrayList<>();
  private WriteBatch batch = new WriteBatch();
  private long size;
  private long removals;
  private boolean hasUnsortable;

  private static final class Level {
    private final List<byte[]> entries = new ArrayList<>();
    private long pages;
  }

  RunWriter(KeyValueStore store, long id) {
    this.store = store;
    this.id = id;
  }

  void add(byte[] entry) {
    size++;
    removals += Entries.isRemoval(entry) ? 1 : 0;
    hasUnsortable |= Entries.isUnsortable(entry);
    add(0, entry);
  }

  private void add(int level, byte[] entry) {
    if (level == levels.size()) {
      levels.add(new Level());
    }
    if (levels.get(level).entries.size() == RunPage.ENTRIES) {
      writePage(level, false);
    }
    levels.get(level).entries.add(entry);
  }

  private void writePage(int level, boolean isRoot) {
    Level open = levels.get(level);
    batch.put(
        ColumnFamilies.LOCAL,
        OrderKeys.page(id, level, open.pages++),
        RunPage.encode(open.entries));
    if (isRoot || batch.operations().size() == BATCH_PAGES) {
      store.write(batch, Durability.OS);
      batch = new WriteBatch();
    }
    if (!isRoot) {
      add(level + 1, open.entries.getFirst());
    }
    open.entries.clear();
  }

  /** Writes the remaining pages. Returns nothing if no entry was added. */
  Optional<Run> finish() {
    for (int level = 0; level < levels.size(); level++) {
      writePage(level, level == levels.size() - 1);
    }
    return size == 0 ? Optional.empty() : Optional.of(new Run(id, size, removals, hasUnsortable));
  }
}
