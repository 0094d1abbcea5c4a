package io.defradb.storage.sealed;

import io.defradb.crypto.Hmac;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.ColumnRange;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.StoreCheckpoint;
import io.defradb.storage.StoreFile;
import io.defradb.storage.WriteBatch;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Adds encryption at rest to another key-value store by encrypting its values with AES-GCM. Column
 * families that are declared unencrypted are exempt. Keys are not encrypted. Owns the underlying
 * store and closes it. That store must have the column family {@link #COLUMN}.
 */
public final class SealedStore implements KeyValueStore {
  /** The column family for records about the encryption; nothing else is written there. */
  public static final ColumnFamily COLUMN = new ColumnFamily("seal", 255, ColumnFamily.Access.RUNS);

  /** It is shorter than any input from which the same key derives a part of an index entry. */
  private static final Bytes MASK_INFO = Bytes.utf8("mask");

  private final KeyValueStore store;

  /** Shared by all writes, and exclusive while the key changes or values are encrypted again. */
  private final ReadWriteLock writing = new ReentrantReadWriteLock();

  /** The sealers of the open bulk writes. */
  private final Map<Object, ValueSealer> bulks = new ConcurrentHashMap<>();

  private final DigestMask mask;
  private volatile StoreKeys keys;
  private volatile ValueSealer sealer;

  private SealedStore(KeyValueStore store, StoreKeys keys, ValueSealer sealer) {
    this.store = store;
    this.mask = new DigestMask(Hmac.sha256(keys.indexKey().toArray(), MASK_INFO.toArray()));
    this.keys = keys;
    this.sealer = sealer;
  }

  /**
   * Opens an encrypted store, or begins to encrypt an empty one.
   *
   * @param masterKey 16, 24 or 32 bytes
   * @throws DefraException ENCRYPTION_KEY_MISMATCH: encrypted with another key, or not encrypted
   */
  public static KeyValueStore open(KeyValueStore store, Bytes masterKey, SecureRandom random) {
    StoreKeys keys = new SealRecords(store).open(masterKey, random);
    return new SealedStore(store, keys, keys.newSealer());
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
    while (true) {
      ValueSealer before = sealer;
      Snapshot snapshot = store.snapshot();
      if (before.equals(sealer)) { // otherwise neither sealer may know all epochs of the snapshot
        return new SealedSnapshot(snapshot, before, mask);
      }
      snapshot.close();
    }
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    writing.readLock().lock();
    try {
      store.write(seal(batch), durability);
    } finally {
      writing.readLock().unlock();
    }
  }

  @Override
  public void writeBeforeOthers(WriteBatch batch) {
    writing.readLock().lock();
    try {
      store.writeBeforeOthers(seal(batch));
    } finally {
      writing.readLock().unlock();
    }
  }

  private WriteBatch seal(WriteBatch batch) {
    var sealed = new WriteBatch();
    sealed.setFreeingSpace(batch.isFreeingSpace());
    sealed.setUrgent(batch.isUrgent());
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
  public BulkWrite beginBulk() {
    BulkWrite write = store.beginBulk();
    writing.readLock().lock();
    try {
      bulks.put(write, sealer);
      return new SealedBulk(write, sealer, writing.readLock(), () -> bulks.remove(write));
    } finally {
      writing.readLock().unlock();
    }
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
    return new SealedStore(store.openScratch(), keys, sealer);
  }

  @Override
  public StoreCheckpoint checkpoint() {
    return store.checkpoint();
  }

  @Override
  public void sync() {
    store.sync();
  }

  @Override
  public boolean isSynced() {
    return store.isSynced();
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
  public boolean hasLostWrites() {
    return store.hasLostWrites();
  }

  @Override
  public void forgetLostWrites() {
    store.forgetLostWrites();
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
  public boolean compact(List<ColumnRange> ranges) {
    return store.compact(ranges);
  }

  @Override
  public void scrub(List<ColumnFamily> columns) {
    store.scrub(columns);
  }

  @Override
  public void scrub() {
    store.scrub();
  }

  @Override
  public Optional<Path> damagedCopy() {
    return store.damagedCopy();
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

  /**
   * Returns the key that hides the values in index entries. It outlives a change of the master key.
   */
  public byte[] indexKey() {
    return keys.indexKey().toArray();
  }

  /** See {@link Snapshot#mask}. */
  public DigestMask mask() {
    return mask;
  }

  KeyValueStore below() {
    return store;
  }

  StoreKeys keys() {
    return keys;
  }

  /** Returns whether a bulk write can still add values that are encrypted with the former key. */
  boolean hasEarlierBulk() {
    return !bulks.values().stream().allMatch(sealer::equals);
  }

  /** Replaces the keys while no write runs. */
  void changeKeys(UnaryOperator<StoreKeys> change) {
    exclusively(current -> {
      StoreKeys changed = change.apply(keys);
      if (changed.lastEpoch() != keys.lastEpoch()) {
        sealer = changed.newSealer();
      }
      keys = changed;
    });
  }

  /** Runs an action while no write runs. */
  void exclusively(Consumer<ValueSealer> action) {
    writing.writeLock().lock();
    try {
      action.accept(sealer);
    } finally {
      writing.writeLock().unlock();
    }
  }

  @Override
  public List<StoreFile> files() {
    return store.files();
  }

  /** Decrypts a value that was read from the files of this store. Throws CORRUPT. */
  public byte[] decrypt(ColumnFamily columnFamily, byte[] key, byte[] stored) {
    return columnFamily.isSealed() ? sealer.open(columnFamily, key, stored) : stored;
  }
}
