package io.defradb.connect.source.stream;

import io.defradb.client.ChangePage;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A bounded blocking queue that passes pages of the node's change feed from the reader thread to
 * the Kafka source task. It holds {@link #FULL_PAGES} full pages, or smaller ones of the same total
 * size. Safe for use by many threads.
 */
final class PageQueue {
  static final int FULL_PAGES = 2;

  /** The permits for a full page; an empty one needs 1. */
  private static final int FULL = 64;

  private final Semaphore capacity = new Semaphore(FULL_PAGES * FULL);
  private final Queue<ChangePage<Struct>> pages = new ConcurrentLinkedQueue<>();
  private final int fullEntries;
  private final long fullBytes;

  /**
   * @param fullEntries number of entries of a full page
   * @param fullBytes size of a full page
   */
  PageQueue(int fullEntries, long fullBytes) {
    this.fullEntries = fullEntries;
    this.fullBytes = fullBytes;
  }

  /** Adds a page; waits until there is space. */
  void put(ChangePage<Struct> page) throws InterruptedException {
    capacity.acquire(share(page));
    pages.add(page);
  }

  /** Removes the first page; {@code null} = none. */
  @Nullable ChangePage<Struct> poll() {
    ChangePage<Struct> page = pages.poll();
    if (page != null) {
      capacity.release(share(page));
    }
    return page;
  }

  int size() {
    return pages.size();
  }

  private int share(ChangePage<Struct> page) {
    long byEntries = (long) FULL * page.entries().size() / fullEntries;
    long byBytes = FULL * page.bytes() / fullBytes;
    return (int) Math.max(1, Math.min(FULL, Math.max(byEntries, byBytes)));
  }
}
