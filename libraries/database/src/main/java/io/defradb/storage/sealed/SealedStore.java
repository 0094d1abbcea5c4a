package io.defradb.storage.sealed;

import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.Optional;

/**
 * Adds encryption at rest to another key-value store by encrypting its values with AES-GCM. Column
 * families that are declared unencrypted are exempt. Keys are not encrypted. Owns the underlying
 * store and closes it. That store must have the column family {@link #COLUMN}.
 */
public final class SealedStore implements KeyValueStore {
  /** The column family for records about the encryption; nothing else is written there. */
  public static final ColumnFamily COLUMN = new ColumnFamily("seal", 255, ColumnFamily.Access.RUNS);

  private final KeyValueStore store;
  private final ValueSealer sealer;

  private SealedStore(KeyValueStore store, ValueSealer sealer) {
    this.store = store;
    this.sealer = sealer;
  }

  /**
   * Opens an encrypted store, or begins to encrypt an empty one.
   *
   * @param masterKey 16, 24 or 32 bytes
   * @throws DefraException ENCRYPTION_KEY_MISMATCH: encrypted with another key, or not encrypted
   */
  public static KeyValueStore open(KeyValueStore store, Bytes masterKey, SecureRandom random) {
    var keys = new EpochKeys(masterKey);
    var records = new SealRecords(store);
    records.requireSealedWith(keys, random);
    return new SealedStore(store, records.beginEpoch(keys, random));
  }

  /**
   * Returns {@code store} after checking that it is not encrypted.
   *
   * @throws DefraException ENCRYPTION_KEY_MISMATCH: it is encrypted
   */
  public static KeyValueStore openPlain(KeyValueStore store) {
    new SealRecords(store).requirePlain();
    return store;
  }

  @Override
  public Snapshot snapshot() {
    return new SealedSnapshot(store.snapshot(), sealer);
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    store.write(seal(batch), durability);
  }

  @Override
  public void writeBeforeOthers(WriteBatch batch) {
    store.writeBeforeOthers(seal(batch));
  }

  private WriteBatch seal(WriteBatch batch) {
    var sealed = new WriteBatch();
    sealed.setFreeingSpace(batch.isFreeingSpace());
    for (WriteBatch.Operation operation : batch.operations()) {
      ColumnFamily columnFamily = operation.columnFamily();
      byte[] key = operation.key();
      switch (operation.kind()) {
        case PUT -> {
          byte[] value = Objects.requireNonNull(operation.value());
          sealed.put(
              columnFamily,
              key,
              columnFamily.isSealed() ? sealer.seal(columnFamily, key, value) : value);
        }
        case DELETE -> sealed.delete(columnFamily, key);
        case DELETE_RANGE ->
            sealed.deleteRange(columnFamily, key, Objects.requireNonNull(operation.value()));
      }
    }
    return sealed;
  }

  @Override
  public void bulkLoad(ColumnFamily columnFamily, Cursor entries) {
    if (columnFamily.isSealed()) {
      KeyValueStore.super.bulkLoad(columnFamily, entries);
    } else {
      store.bulkLoad(columnFamily, entries);
    }
  }

  @Override
  public BulkWrite beginBulk() {
    return new SealedBulk(store.beginBulk(), sealer);
  }

  @Override
  public boolean hasScratch() {
    return store.hasScratch();
  }

  /**
   * Opens an encrypted scratch store, because values of this store must never be on disk
   * unencrypted.
   */
  @Override
  public KeyValueStore openScratch() {
    return new SealedStore(store.openScratch(), sealer);
  }

  @Override
  public void flush() {
    store.flush();
  }

  @Override
  public Optional<DefraException> failure() {
    return store.failure();
  }

  @Override
  public void recover() {
    store.recover();
  }

  @Override
  public boolean isPersistent() {
    return store.isPersistent();
  }

  @Override
  public void compact() {
    store.compact();
  }

  @Override
  public void scrub() {
    store.scrub();
  }

  @Override
  public void cancelCompactions() {
    store.cancelCompactions();
  }

  @Override
  public long sizeBytes() {
    return store.sizeBytes();
  }

  @Override
  public void close() {
    store.close();
  }
}
