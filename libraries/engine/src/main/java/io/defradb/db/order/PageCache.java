package io.defradb.db.order;

import io.defradb.storage.SizedCache;

/**
 * Keeps the decrypted pages that readers have used last. A process never reuses a run's ID.
 * Thread-safe.
 */
final class PageCache extends SizedCache<PageCache.Key, RunPage> {
  /** Keeps nothing, for readers that pass each page once. */
  static final PageCache NONE = new PageCache(0);

  record Key(long run, int level, long number) {}

  PageCache(long bytesMax) {
    super(bytesMax, RunPage::bytes);
  }
}
