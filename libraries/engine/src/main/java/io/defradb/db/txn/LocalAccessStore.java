package io.defradb.db.txn;

import io.defradb.acp.AccessStore;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.OverlayLocalState;
import io.defradb.db.overlay.Overlay;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stores access control data, such as policies and relationships, in a transaction's node-local
 * key-value state, which is never replicated. Unlike other data, they are read from the newest
 * state once another transaction has changed a relationship, so that a revocation also holds in
 * open transactions. For one thread at a time.
 */
final class LocalAccessStore implements AccessStore, AutoCloseable {
  private final Overlay overlay;
  private final SnapshotAccessStore own;
  private final KeyValueStore store;
  private final AtomicLong changes;
  private long seenChanges;
  private @Nullable Snapshot newest;
  private boolean isChanged;

  /**
   * Creates the store of a transaction that begins.
   *
   * @param changes counts the committed transactions that have changed a relationship
   */
  LocalAccessStore(Overlay overlay, KeyValueStore store, AtomicLong changes) {
    this.overlay = overlay;
    this.own = new SnapshotAccessStore(new OverlayLocalState(overlay));
    this.store = store;
    this.changes = changes;
    this.seenChanges = changes.get();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] stored = SnapshotAccessStore.RECORDS.storedKey(Bytes.wrap(key));
    Snapshot newer = newerState();
    if (newer == null || overlay.hasWrites(ColumnFamilies.LOCAL, KeyRange.prefix(stored))) {
      return overlay.get(ColumnFamilies.LOCAL, stored);
    }
    overlay.noteRead(ColumnFamilies.LOCAL, stored);
    return newer.get(ColumnFamilies.LOCAL, stored);
  }

  /** Returns {@code null} if no relationship has changed since the transaction began. */
  private @Nullable Snapshot newerState() {
    long count = changes.get();
    if (count != seenChanges) {
      close();
      newest = store.snapshot();
      seenChanges = count;
    }
    return newest;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    own.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    own.delete(key);
  }

  @Override
  public void deleteAll(byte[] prefix) {
    own.deleteAll(prefix);
  }

  /** Notes that this transaction changes a relationship. */
  void noteChange() {
    isChanged = true;
  }

  /** Makes the relationships that this transaction has committed visible to open transactions. */
  void publish() {
    if (isChanged) {
      changes.incrementAndGet();
    }
  }

  @Override
  public void close() {
    if (newest != null) {
      newest.close();
      newest = null;
    }
  }
}
