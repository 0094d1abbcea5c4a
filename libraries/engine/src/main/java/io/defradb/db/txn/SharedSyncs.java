package io.defradb.db.txn;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyValueStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Syncs a database for its readers, and tracks the log entry up to which it is synced. All requests
 * that arrive during a sync share the next sync. Thread-safe.
 */
final class SharedSyncs {
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final KeyValueStore store;
  private final Executor executor;
  private final LongSupplier lastSeq;
  private final AtomicLong syncedSeq = new AtomicLong();

  /** The sync that is requested and has not begun. */
  private @Nullable CompletableFuture<Void> next;

  SharedSyncs(KeyValueStore store, Executor executor, LongSupplier lastSeq) {
    this.store = store;
    this.executor = executor;
    this.lastSeq = lastSeq;
  }

  void sync() {
    long seq = lastSeq.getAsLong();
    store.sync();
    noteSynced(seq);
  }

  /** Records that the log is on the disk up to an entry. */
  void noteSynced(long seq) {
    syncedSeq.accumulateAndGet(seq, Math::max);
  }

  long syncedSeq() {
    advanceIfSynced();
    return syncedSeq.get();
  }

  /** Returns whether nothing needs a sync, and then advances {@link #syncedSeq} to the end. */
  boolean advanceIfSynced() {
    long seq = lastSeq.getAsLong();
    boolean isSynced = store.isSynced();
    if (isSynced) {
      noteSynced(seq);
    }
    return isSynced;
  }

  CompletionStage<Void> whenSynced() {
    if (advanceIfSynced()) {
      return DONE;
    }
    CompletableFuture<Void> requested;
    synchronized (this) {
      if (next != null) {
        return next;
      }
      requested = new CompletableFuture<>();
      next = requested;
    }
    try {
      executor.execute(() -> run(requested));
    } catch (RejectedExecutionException closed) {
      endRequests();
      requested.completeExceptionally(
          new DefraException(ErrorCode.STORAGE_FAILED, "store is closed", closed));
    }
    return requested;
  }

  private void run(CompletableFuture<Void> requested) {
    endRequests();
    try {
      sync();
      requested.complete(null);
    } catch (RuntimeException | Error failure) {
      requested.completeExceptionally(failure);
    }
  }

  /** Directs later callers to another sync, because this one may miss their writes. */
  private synchronized void endRequests() {
    next = null;
  }
}
