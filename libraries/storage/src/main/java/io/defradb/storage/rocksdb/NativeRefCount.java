package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A reference counter that keeps a native RocksDB object alive while it is in use. The object is
 * freed when its owner has closed it and the last user has released it, because using a freed
 * native object crashes the process. Thread-safe.
 */
final class NativeRefCount {
  private static final int CLOSED = 1 << 31;

  /** The number of users; the top bit is set when the owner has closed the object. */
  private final AtomicInteger state = new AtomicInteger();

  private final String textWhenClosed;
  private final Runnable free;

  /**
   * Creates a lease.
   *
   * @param free runs once, on the thread that releases the object last
   */
  NativeRefCount(String textWhenClosed, Runnable free) {
    this.textWhenClosed = textWhenClosed;
    this.free = free;
  }

  void acquire() {
    if (state.incrementAndGet() < 0) {
      release();
      throw new DefraException(ErrorCode.STORAGE_FAILED, textWhenClosed);
    }
  }

  void release() {
    if (state.decrementAndGet() == CLOSED && state.compareAndSet(CLOSED, CLOSED | 1 << 30)) {
      free.run();
    }
  }

  /** Rejects new users. Idempotent. */
  void close() {
    int before = state.getAndUpdate(now -> now | CLOSED);
    if (before == 0 && state.compareAndSet(CLOSED, CLOSED | 1 << 30)) {
      free.run();
    }
  }
}
