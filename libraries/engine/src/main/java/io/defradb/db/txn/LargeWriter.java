package io.defradb.db.txn;

import io.defradb.db.catalog.RemovedData;
import io.defradb.db.location.BlockIndex;
import io.defradb.error.DefraException;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Commits transactions that are too large for memory, one at a time, as atomic bulk writes to the
 * key-value store. Other transactions can commit while most of a large one is written to files,
 * until they have used the sequence numbers reserved for them.
 */
final class LargeWriter {
  private final CommittedState state;
  private final KeyValueStore store;
  private final Durability durability;
  private final BlockIndex blockIndex;
  private final ReentrantLock lock;
  private final WriteScheduler scheduler;

  /**
   * Creates a writer.
   *
   * @param lock the database's lock, which {@code scheduler} uses, too
   */
  LargeWriter(
      CommittedState state,
      KeyValueStore store,
      Durability durability,
      BlockIndex blockIndex,
      ReentrantLock lock,
      WriteScheduler scheduler) {
    this.state = state;
    this.store = store;
    this.durability = durability;
    this.blockIndex = blockIndex;
    this.lock = lock;
    this.scheduler = scheduler;
  }

  /** Returns after the transaction is stored; throws if it could not be stored. */
  void write(StoreTransaction transaction) {
    transaction.spilledCommits().spillRest(transaction, store);
    var commit = new LargeCommit(transaction, blockIndex);
    long fixedFrom = takeNumbers(transaction, commit);
    try (BulkWrite write = store.beginBulk()) {
      commit.addFixed(write, fixedFrom);
      lock.lock();
      try {
        scheduler.beginLarge();
        writeRest(transaction, commit, write, fixedFrom);
      } finally {
        scheduler.end();
        lock.unlock();
      }
    } catch (DefraException failure) {
      unindex(fixedFrom, commit, failure);
      throw failure;
    } finally {
      returnNumbers();
    }
  }

  /** Later records take these numbers, so an erasure would not find the digests any more. */
  private void unindex(long fixedFrom, LargeCommit commit, DefraException failure) {
    try {
      blockIndex.prune(fixedFrom, fixedFrom + commit.entries(), () -> {});
    } catch (DefraException readOnly) {
      failure.addSuppressed(readOnly);
    }
  }

  private void returnNumbers() {
    lock.lock();
    try {
      scheduler.returnNumbers();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reserves sequence numbers for the transaction and leaves some before them to others. Fails
   * early if the transaction cannot commit.
   */
  private long takeNumbers(StoreTransaction transaction, LargeCommit commit) {
    lock.lock();
    try {
      scheduler.beginOnlyLarge();
      try {
        state.requireNoConflict(transaction);
        long fixedFrom = state.lastSeq() + 1 + commit.gapMax();
        scheduler.takeNumbers(fixedFrom);
        return fixedFrom;
      } finally {
        scheduler.end();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Requires the lock, and releases it while the store writes. */
  private void writeRest(
      StoreTransaction transaction, LargeCommit commit, BulkWrite write, long fixedFrom) {
    state.requireNoConflict(transaction);
    boolean isCatalogChanged = transaction.ownCatalog().isChanged();
    scheduler.setCatalogWritten(isCatalogChanged);
    long first = state.lastSeq() + 1;
    lock.unlock();
    try {
      commit.addRest(write, first, fixedFrom);
      write.commit();
    } finally {
      lock.lock();
    }
    state.addWrites(commit.written());
    state.advance(
        state.lastSeq() + commit.entries(),
        isCatalogChanged ? transaction.ownCatalog().state() : state.catalog());
    var removals = new WriteBatch();
    transaction.ownCatalog().deleteRemoved(removals);
    RemovedData.write(removals, store, durability);
  }
}
