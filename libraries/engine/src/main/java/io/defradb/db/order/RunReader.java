package io.defradb.db.order;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.Snapshot;
import java.util.Arrays;

/**
 * Reads a run with one page per level in memory. Each level lists the first entries of the pages
 * below it. Not thread-safe.
 */
final class RunReader implements SortedEntries {
  private final Snapshot snapshot;
  private final Run run;
  private final PageCache cache;
  private final Runnable check;
  private final RunPage[] pages;
  private final long[] numbers;

  /**
   * Creates a reader.
   *
   * @param check runs before a page is read, and throws to cancel
   */
  RunReader(Snapshot snapshot, Run run, PageCache cache, Runnable check) {
    this.cache = cache;
    this.snapshot = snapshot;
    this.run = run;
    this.check = check;
    this.pages = new RunPage[run.rootLevel() + 1];
    this.numbers = new long[pages.length];
    Arrays.fill(numbers, -1);
  }

  @Override
  public long size() {
    return run.size();
  }

  @Override
  public byte[] get(long position) {
    return page(0, position / RunPage.ENTRIES).get(position % RunPage.ENTRIES);
  }

  @Override
  public long rank(byte[] bound) {
    long lastBelow = 0;
    for (int level = pages.length - 1; level >= 0 && lastBelow >= 0; level--) {
      lastBelow = lastBelow * RunPage.ENTRIES + page(level, lastBelow).rank(bound) - 1;
    }
    return lastBelow + 1;
  }

  private RunPage page(int level, long number) {
    if (numbers[level] != number) {
      pages[level] = load(new PageCache.Key(run.id(), level, number));
      numbers[level] = number;
    }
    return pages[level];
  }

  private RunPage load(PageCache.Key key) {
    check.run();
    RunPage page = cache.get(key);
    if (page == null) {
      byte[] stored =
          snapshot.get(ColumnFamilies.LOCAL, OrderKeys.page(run.id(), key.level(), key.number()));
      if (stored == null) {
        throw new DefraException(
            ErrorCode.CORRUPT, "a page of an index is missing", "Run", run.id());
      }
      page = new RunPage(stored);
      cache.put(key, page);
    }
    return page;
  }
}
