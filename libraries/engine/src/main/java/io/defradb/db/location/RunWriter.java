package io.defradb.db.location;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Writes the pages of a new run. They count only once a manifest names it. Not thread-safe. */
final class RunWriter {
  /** The pages of one batch take about a megabyte. */
  private static final int BATCH_PAGES = 640;

  private final KeyValueStore store;
  private final long id;
  private final long base;
  private final Runnable betweenBatches;
  private final long[] page = new long[IndexRun.PAGE_ENTRIES];
  private WriteBatch batch = new WriteBatch();
  private long[] fences = new long[16];
  private int pages;
  private int size;
  private long last;
  private long offsetMax;

  RunWriter(KeyValueStore store, long id, long base, Runnable betweenBatches) {
    this.store = store;
    this.id = id;
    this.base = base;
    this.betweenBatches = betweenBatches;
  }

  /** Adds the next entry in ascending order, unless it repeats the entry before it. */
  void add(long entry) {
    if (entry == last) {
      return;
    }
    last = entry;
    offsetMax = Math.max(offsetMax, IndexEntry.offset(entry));
    page[size++ % page.length] = entry;
    if (size % page.length == 0) {
      endPage(page.length);
      if (pages % BATCH_PAGES == 0) {
        store.write(batch, Durability.OS);
        batch = new WriteBatch();
        betweenBatches.run();
      }
    }
  }

  private void endPage(int count) {
    if (pages == fences.length) {
      fences = Arrays.copyOf(fences, 2 * pages);
    }
    fences[pages] = IndexEntry.hash(page[0]);
    batch.put(
        ColumnFamilies.BLOCK_INDEX, IndexRun.key(id, pages++), IndexRun.encodePage(page, count));
  }

  /** Adds the rest to {@link #batch}, and returns the run; {@code null} if it has no entries. */
  @Nullable IndexRun finish() {
    if (size == 0) {
      return null;
    }
    if (size % page.length != 0) {
      endPage(size % page.length);
    }
    var run = new IndexRun(id, base, base + offsetMax, size, Arrays.copyOf(fences, pages));
    batch.put(ColumnFamilies.BLOCK_INDEX, run.descriptorKey(), run.descriptor());
    return run;
  }

  /** Returns the changes that are not written yet. */
  WriteBatch batch() {
    return batch;
  }
}
