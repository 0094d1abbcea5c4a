package io.defradb.storage.sealed;

import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Replaces the master key of an open store. From {@link #begin} on, only the new key opens the
 * store, which keeps the former key under it. {@link #run} then encrypts the values again, rewrites
 * the files, and deletes the former key. It continues after a restart, because each value names its
 * epoch. Thread-safe, but {@link #run} is for one thread.
 */
public final class KeyRotation {
  private static final Logger LOG = Loggers.get("db");
  private static final int KEY_BYTES = 32;

  /** Writers wait for one page. */
  private static final int PAGE_ENTRIES = 512;

  private static final int PAGE_BYTES = 256 << 10;
  private static final long RUN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SealedStore store;
  private final SealRecords records;
  private final List<ColumnFamily> columns;
  private volatile int column;
  private volatile long values;
  private volatile String blockingReason = "";
  private byte[] from = {};

  /**
   * The progress of a rotation.
   *
   * @param isOldKeyNeeded whether files may still have values that are encrypted with the former
   *     key
   * @param isCompacting whether all values are encrypted again, and only the files are being
   *     rewritten
   * @param values encrypted again by this process
   * @param blockingReason why the last attempt has failed; empty if it has not
   */
  public record Status(
      boolean isOldKeyNeeded, boolean isCompacting, long values, String blockingReason) {}

  /** Prepares the rotations of a store with these column families. */
  public KeyRotation(SealedStore store, List<ColumnFamily> columns) {
    this.store = store;
    this.records = new SealRecords(store.below());
    this.columns = columns.stream().filter(ColumnFamily::isSealed).toList();
  }

  /**
   * Changes to a new key, unless a rotation is unfinished.
   *
   * @param keyring stores the new key durably. While it runs, both keys open the store
   */
  public void begin(Consumer<Bytes> keyring, SecureRandom random) {
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    begin(Bytes.wrap(bytes), keyring, random);
  }

  /**
   * Completes an unfinished rotation, and begins one to a key that the keyring already has. Nothing
   * else may use the store meanwhile.
   */
  public void beginWith(Bytes next, SecureRandom random) {
    while (status().isOldKeyNeeded()) {
      run();
    }
    begin(next, stored -> {}, random);
  }

  private synchronized void begin(Bytes next, Consumer<Bytes> keyring, SecureRandom random) {
    if (store.keys().former() != null) {
      return;
    }
    records.offer(store.keys(), next, random);
    keyring.accept(next);
    values = 0;
    store.changeKeys(keys -> records.changeTo(keys, next, random));
    LOG.info("Rotating the store's encryption key");
  }

  public Status status() {
    boolean isNeeded = store.keys().former() != null;
    return new Status(isNeeded, isNeeded && column == columns.size(), values, blockingReason);
  }

  /**
   * Works for about half a second, or finally until the files are rewritten. Call it about once per
   * second, on the thread that compacts the store.
   */
  public void run() {
    if (store.keys().former() == null || store.hasEarlierBulk()) {
      return;
    }
    try {
      long start = System.nanoTime();
      while (column < columns.size() && System.nanoTime() - start < RUN_NANOS) {
        store.exclusively(this::encryptPage);
      }
      if (column == columns.size()) {
        store.scrub();
        finish();
      }
      blockingReason = "";
    } catch (DefraException failure) {
      blockingReason = failure.getMessage();
      throw failure;
    }
  }

  private void encryptPage(ValueSealer sealer) {
    ColumnFamily family = columns.get(column);
    int firstEpoch = store.keys().firstEpoch();
    var batch = new WriteBatch();
    byte[] next = null;
    try (Snapshot snapshot = store.below().snapshot();
        Cursor entries = snapshot.cursor(family, new KeyRange(from, null), false)) {
      long bytes = 0;
      for (int count = 0; next == null && entries.next(); count++) {
        byte[] key = entries.key();
        if (count == PAGE_ENTRIES || bytes >= PAGE_BYTES) {
          next = key;
        } else {
          byte[] value = entries.value();
          bytes += value.length;
          if (ValueSealer.epochOf(family, value) < firstEpoch) {
            batch.put(family, key, sealer.seal(family, key, sealer.open(family, key, value)));
          }
        }
      }
    }
    if (!batch.isEmpty()) {
      store.below().write(batch, Durability.OS);
    }
    values = values + batch.operations().size();
    from = next == null ? new byte[0] : next;
    column = next == null ? column + 1 : column;
  }

  private synchronized void finish() {
    store.changeKeys(keys -> {
      records.forgetFormer(keys);
      return keys.withoutFormer();
    });
    column = 0;
    blockingReason = "";
    LOG.info("The store no longer needs its former encryption key");
  }
}
