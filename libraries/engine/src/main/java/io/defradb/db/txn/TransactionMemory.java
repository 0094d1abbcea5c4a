package io.defradb.db.txn;

import io.defradb.storage.KeyValueStore;
import java.util.concurrent.atomic.AtomicLong;

/** Enforces the {@link TransactionLimits} on the open transactions of a database. Thread-safe. */
final class TransactionMemory {
  private final KeyValueStore store;
  private final TransactionLimits limits;
  private final AtomicLong largeTransactionBytes = new AtomicLong();

  TransactionMemory(KeyValueStore store, TransactionLimits limits) {
    this.store = store;
    this.limits = limits;
  }

  /**
   * Keeps the transaction within its memory limit: spills its writes to disk, or throws TOO_LARGE
   * if the store has no disk. Called before each change.
   */
  void spillIfNeeded(StoreTransaction transaction) {
    long held = transaction.overlay().bytes() + transaction.ownCommits().bytes();
    if (!store.hasScratch()) {
      limits.requireBytes(held);
    } else if (held > limits.spillFrom() || limits.isCrowded(held, account(transaction, held))) {
      transaction.spilledCommits().spill(transaction, store);
      release(transaction);
      requireCapacity(transaction, 1);
    }
  }

  /** Throws TOO_LARGE if the transaction cannot take that many further changes. */
  void requireCapacity(StoreTransaction transaction, long changes) {
    limits.requireChanges(transaction.commitCount() + changes, store.hasScratch());
  }

  /** Records that the transaction holds no memory any more. */
  void release(StoreTransaction transaction) {
    account(transaction, 0);
  }

  /**
   * Records the bytes that a transaction holds, and returns the total of all large transactions.
   */
  private long account(StoreTransaction transaction, long held) {
    long counted = limits.isNoticeable(held) ? held : 0;
    long change = counted - transaction.setCounted(counted);
    return change == 0 ? largeTransactionBytes.get() : largeTransactionBytes.addAndGet(change);
  }
}
