package io.defradb.db.txn;

import io.defradb.db.catalog.CatalogState;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.event.LogAdvanced;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks what a database has committed: its catalog, the end of its log, and the recent writes with
 * which open transactions can conflict. Call all methods with the database's lock held.
 */
final class CommittedState {
  private static final int FINGERPRINTS_MAX = 2_000_000;

  private final ConflictWindow window = new ConflictWindow(FINGERPRINTS_MAX);
  private final Set<StoreTransaction> openWriters = new HashSet<>();
  private final EventBus events;
  private CatalogState catalog;
  private volatile long lastSeq;
  private long commitCount;

  CommittedState(CatalogState catalog, long lastSeq, EventBus events) {
    this.catalog = catalog;
    this.lastSeq = lastSeq;
    this.events = events;
  }

  CatalogState catalog() {
    return catalog;
  }

  /** Returns the end of the log. This method alone needs no lock. */
  long lastSeq() {
    return lastSeq;
  }

  /** Returns the number of transactions committed since the database was opened. */
  long commitCount() {
    return commitCount;
  }

  /** Retains the writes with which a transaction can conflict, until {@link #removeWriter}. */
  void addWriter(StoreTransaction transaction) {
    openWriters.add(transaction);
  }

  void removeWriter(StoreTransaction transaction) {
    openWriters.remove(transaction);
  }

  /** Forgets the writes that all open transactions have in their snapshots. */
  void prune() {
    long oldest = commitCount;
    for (StoreTransaction transaction : openWriters) {
      oldest = Math.min(oldest, transaction.began());
    }
    window.prune(oldest);
  }

  /** Returns whether a key that the transaction read was written after it began. */
  boolean hasConflict(StoreTransaction transaction) {
    return window.hasConflict(transaction.began(), transaction.overlay().reads());
  }

  void requireNoConflict(StoreTransaction transaction) {
    prune();
    if (hasConflict(transaction)) {
      throw conflict();
    }
  }

  static DefraException conflict() {
    return new DefraException(ErrorCode.TXN_CONFLICT, "transaction conflict. Please retry");
  }

  /**
   * Records the keys that a transaction wrote. Call it only after the transaction is stored,
   * because the entry hides earlier writes of the same keys.
   */
  void addWrites(long[] fingerprints) {
    window.add(++commitCount, fingerprints);
  }

  /** Makes a stored write visible to new transactions, and notifies the readers of the log. */
  void advance(long newLastSeq, CatalogState newCatalog) {
    lastSeq = newLastSeq;
    catalog = newCatalog;
    events.publish(new LogAdvanced(lastSeq));
  }
}
