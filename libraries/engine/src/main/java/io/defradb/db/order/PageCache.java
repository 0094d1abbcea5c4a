package io.defradb.db.order;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the decrypted pages that readers have used last. A process never reuses a run's ID.
 * Thread-safe.
 */
final class PageCache {
  /** Keeps nothing, for readers that pass each page once. */
  static final PageCache NONE = new PageCache(0);

  private final long bytesMax;
  private final Map<Key, RunPage> pages = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  record Key(long run, int level, long number) {}

  PageCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  synchronized @Nullable RunPage get(Key key) {
    return pages.get(key);
  }

  synchronized void put(Key key, RunPage page) {
    if (pages.putIfAbsent(key, page) == null) {
      bytes += page.bytes();
    }
    for (Iterator<RunPage> oldest = pages.values().iterator(); bytes > bytesMax; oldest.remove()) {
      bytes -= oldest.next().bytes();
    }
  }
}
