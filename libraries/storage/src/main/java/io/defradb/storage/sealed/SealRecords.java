package io.defradb.storage.sealed;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the metadata of encryption at rest: whether the store is encrypted, a check
 * value for the master key, and the key derivation salts. These records are unencrypted, in the
 * column family {@link SealedStore#COLUMN}.
 *
 * <pre>
 * 00              -> 00                      values are not sealed
 *                 or 01 salt(16) sealed("")  values are sealed; proves the master key
 * 01 epoch(4, be) -> salt(16)                one for every opening
 * 02 random(16)   -> salt(16) sealed(master key), with a key that is to replace it
 * 03              -> salt(16) sealed(index key), once the master key was replaced
 * 04              -> salt(16) sealed(first epoch of the master key(4, be), former master key)
 * </pre>
 */
final class SealRecords {
  private static final byte[] MODE_KEY = {0};
  private static final byte EPOCH_PREFIX = 1;
  private static final byte OFFER_PREFIX = 2;
  private static final byte[] INDEX_KEY = {3};
  private static final byte[] FORMER_KEY = {4};
  private static final byte PLAIN = 0;
  private static final byte SEALED = 1;
  private static final String MISMATCH = "Encryption key mismatch";

  private final KeyValueStore store;

  SealRecords(KeyValueStore store) {
    this.store = store;
  }

  /** Marks a new store as unencrypted; rejects an encrypted one. */
  void requirePlain() {
    byte[] mode = get(MODE_KEY);
    if (mode == null) {
      store.writeBeforeOthers(
          new WriteBatch().put(SealedStore.COLUMN, MODE_KEY, new byte[] {PLAIN}));
    } else if (mode.length != 1 || mode[0] != PLAIN) {
      throw new DefraException(ErrorCode.ENCRYPTION_KEY_MISMATCH, MISMATCH);
    }
  }

  /**
   * Begins an epoch. A new store is marked as encrypted with {@code master}. If that key was only
   * offered, the store changes to it.
   *
   * @throws DefraException ENCRYPTION_KEY_MISMATCH for an unencrypted store and another key
   */
  StoreKeys open(Bytes master, Random random) {
    var keys = new EpochKeys(master);
    var batch = new WriteBatch();
    byte[] mode = get(MODE_KEY);
    StoreKeys opened;
    if (mode == null) {
      batch.put(SealedStore.COLUMN, MODE_KEY, proof(keys, random));
      opened = stored(master);
    } else if (proves(keys, mode)) {
      opened = stored(master);
    } else {
      opened = change(stored(offered(keys, mode)), master, batch, random);
    }
    StoreKeys begun = beginEpoch(opened, batch, random);
    // This write is synced: a value can reach the disk before the log, and needs its epoch there.
    store.writeBeforeOthers(batch);
    return begun;
  }

  /** Lets the store open with {@code next}, too. The current key does not reveal the next key. */
  void offer(StoreKeys current, Bytes next, Random random) {
    byte[] key =
        ByteBuffer.allocate(1 + EpochKeys.SALT_BYTES)
            .put(OFFER_PREFIX)
            .put(newSalt(random))
            .array();
    byte[] value = wrap(new EpochKeys(next), key, current.master().toArray(), random);
    store.write(new WriteBatch().put(SealedStore.COLUMN, key, value), Durability.SYNC);
    store.flush();
  }

  /** Makes {@code next} the only key that opens the store, and begins an epoch with it. */
  StoreKeys changeTo(StoreKeys current, Bytes next, Random random) {
    var batch = new WriteBatch();
    StoreKeys begun = beginEpoch(change(current, next, batch, random), batch, random);
    store.write(batch, Durability.SYNC);
    return begun;
  }

  /** Deletes the former key and its epochs. */
  void forgetFormer(StoreKeys keys) {
    store.write(
        new WriteBatch()
            .delete(SealedStore.COLUMN, FORMER_KEY)
            .deleteRange(SealedStore.COLUMN, epochKey(0), epochKey(keys.firstEpoch())),
        Durability.SYNC);
  }

  private StoreKeys change(StoreKeys current, Bytes next, WriteBatch batch, Random random) {
    var keys = new EpochKeys(next);
    int firstEpoch = current.lastEpoch() + 1;
    byte[] former =
        ByteBuffer.allocate(Integer.BYTES + current.master().length())
            .putInt(firstEpoch)
            .put(current.master().toArray())
            .array();
    batch
        .put(SealedStore.COLUMN, MODE_KEY, proof(keys, random))
        .put(
            SealedStore.COLUMN,
            INDEX_KEY,
            wrap(keys, INDEX_KEY, current.indexKey().toArray(), random))
        .put(SealedStore.COLUMN, FORMER_KEY, wrap(keys, FORMER_KEY, former, random))
        .deleteRange(SealedStore.COLUMN, new byte[] {OFFER_PREFIX}, INDEX_KEY);
    return new StoreKeys(next, current.indexKey(), current.master(), firstEpoch, current.salts());
  }

  private static StoreKeys beginEpoch(StoreKeys keys, WriteBatch batch, Random random) {
    var salts = new TreeMap<>(keys.salts());
    byte[] salt = newSalt(random);
    salts.put(keys.lastEpoch() + 1, salt);
    batch.put(SealedStore.COLUMN, epochKey(keys.lastEpoch() + 1), salt);
    return new StoreKeys(keys.master(), keys.indexKey(), keys.former(), keys.firstEpoch(), salts);
  }

  private StoreKeys stored(Bytes master) {
    var keys = new EpochKeys(master);
    byte[] index = get(INDEX_KEY);
    Bytes indexKey = Bytes.wrap(index == null ? keys.indexKey() : unwrap(keys, INDEX_KEY, index));
    byte[] wrapped = get(FORMER_KEY);
    if (wrapped == null) {
      return new StoreKeys(master, indexKey, null, 0, readSalts());
    }
    byte[] former = unwrap(keys, FORMER_KEY, wrapped);
    return new StoreKeys(
        master,
        indexKey,
        Bytes.wrap(Arrays.copyOfRange(former, Integer.BYTES, former.length)),
        ByteBuffer.wrap(former).getInt(),
        readSalts());
  }

  /** Returns the current master key, if {@code keys} were offered. */
  private Bytes offered(EpochKeys keys, byte[] mode) {
    try (Snapshot snapshot = store.snapshot();
        Cursor offers =
            snapshot.cursor(
                SealedStore.COLUMN, KeyRange.prefix(new byte[] {OFFER_PREFIX}), false)) {
      while (offers.next()) {
        byte[] current = unwrapOrNull(keys, offers.key(), offers.value());
        if (current != null && proves(new EpochKeys(Bytes.wrap(current)), mode)) {
          return Bytes.wrap(current);
        }
      }
    }
    throw new DefraException(ErrorCode.ENCRYPTION_KEY_MISMATCH, MISMATCH);
  }

  private static byte[] proof(EpochKeys keys, Random random) {
    byte[] wrapped = wrap(keys, MODE_KEY, new byte[0], random);
    return ByteBuffer.allocate(1 + wrapped.length).put(SEALED).put(wrapped).array();
  }

  private static boolean proves(EpochKeys keys, byte[] mode) {
    return mode.length > 0
        && mode[0] == SEALED
        && unwrapOrNull(keys, MODE_KEY, Arrays.copyOfRange(mode, 1, mode.length)) != null;
  }

  private static byte[] wrap(EpochKeys keys, byte[] key, byte[] plain, Random random) {
    byte[] salt = newSalt(random);
    byte[] sealed = prover(keys, salt).seal(SealedStore.COLUMN, key, plain);
    return ByteBuffer.allocate(salt.length + sealed.length).put(salt).put(sealed).array();
  }

  private static byte[] unwrap(EpochKeys keys, byte[] key, byte[] wrapped) {
    int head = Math.min(EpochKeys.SALT_BYTES, wrapped.length);
    return prover(keys, Arrays.copyOf(wrapped, head))
        .open(SealedStore.COLUMN, key, Arrays.copyOfRange(wrapped, head, wrapped.length));
  }

  private static byte @Nullable [] unwrapOrNull(EpochKeys keys, byte[] key, byte[] wrapped) {
    try {
      return unwrap(keys, key, wrapped);
    } catch (DefraException anotherKey) {
      return null;
    }
  }

  private static byte[] epochKey(int epoch) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(EPOCH_PREFIX).putInt(epoch).array();
  }

  private TreeMap<Integer, byte[]> readSalts() {
    var salts = new TreeMap<Integer, byte[]>();
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor =
            snapshot.cursor(
                SealedStore.COLUMN, KeyRange.prefix(new byte[] {EPOCH_PREFIX}), false)) {
      while (cursor.next()) {
        salts.put(ByteBuffer.wrap(cursor.key()).getInt(1), cursor.value());
      }
    }
    return salts;
  }

  private static ValueSealer prover(EpochKeys keys, byte[] salt) {
    SecretKey key = keys.derive(salt);
    return new ValueSealer(0, key, epoch -> key);
  }

  private static byte[] newSalt(Random random) {
    byte[] salt = new byte[EpochKeys.SALT_BYTES];
    random.nextBytes(salt);
    return salt;
  }

  private byte @Nullable [] get(byte[] key) {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.get(SealedStore.COLUMN, key);
    }
  }
}
