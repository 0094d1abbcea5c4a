package io.defradb.db.txn;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Serializes commits to the key-value store: one thread at a time writes either a group of ordinary
 * transactions or one transaction that was spilled to disk. A large transaction has priority, and
 * leaves some sequence numbers to the groups that are written before it. Call all methods with the
 * database's lock held.
 */
final class WriteScheduler {
  private final Condition progressed;
  private boolean isWriting;
  private boolean isCatalogWritten;
  private int largeWaiting;

  /** The first sequence number reserved for a large transaction, or 0 if there is none. */
  private long fixedFrom;

  WriteScheduler(ReentrantLock lock) {
    this.progressed = lock.newCondition();
  }

  /**
   * Releases the lock and waits until {@code condition} holds. It is checked again after each turn.
   */
  void awaitUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      progressed.awaitUninterruptibly();
    }
  }

  boolean isWriting() {
    return isWriting;
  }

  /** Returns whether the current write changes the catalog. */
  boolean isCatalogWritten() {
    return isCatalogWritten;
  }

  void setCatalogWritten(boolean isWritten) {
    isCatalogWritten = isWritten;
  }

  boolean hasLarge() {
    return fixedFrom != 0;
  }

  /** Returns whether a group may now write {@code entries} log entries after {@code lastSeq}. */
  boolean isFree(long lastSeq, long entries) {
    return !isWriting && largeWaiting == 0 && (fixedFrom == 0 || lastSeq + entries < fixedFrom);
  }

  /** Begins a turn; only valid if {@link #isFree}. */
  void begin() {
    isWriting = true;
  }

  /** Waits for the current write to end and begins a turn, before all waiting groups. */
  void beginLarge() {
    largeWaiting++;
    awaitUntil(() -> !isWriting);
    largeWaiting--;
    isWriting = true;
  }

  /** Begins a turn when no write is running and no large transaction has reserved numbers. */
  void beginOnlyLarge() {
    while (true) {
      awaitUntil(() -> fixedFrom == 0);
      beginLarge(); // it may wait, and another large transaction may reserve numbers meanwhile
      if (fixedFrom == 0) {
        return;
      }
      end();
    }
  }

  void end() {
    isWriting = false;
    isCatalogWritten = false;
    progressed.signalAll();
  }

  /** Reserves all numbers from {@code first} on for a large transaction. */
  void takeNumbers(long first) {
    fixedFrom = first;
  }

  void returnNumbers() {
    fixedFrom = 0;
    progressed.signalAll();
  }
}
