package io.defradb.db.upgrade;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.local.Space;
import io.defradb.db.log.Frame;
import io.defradb.db.log.LogKeys;
import io.defradb.db.merge.PendingCommitStore;
import io.defradb.multiformats.Cid;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.Arrays;
import java.util.function.BinaryOperator;

/**
 * Upgrades a store to {@link FormatVersion#FRAMES}. It hides the digests of the blocks and commits
 * that wait, and leaves the rest to a conversion in the background. All other entries of format 2
 * stay readable.
 */
public final class FramesStep implements FormatStep {
  private static final int BATCH_BYTES = 1 << 20;

  /** The record that exists until the conversion has ended. */
  public static final LocalValue<Boolean> CONVERSION =
      LocalValue.of(RecordKind.RECLAIM_PROGRESS, 'v', Codec.EMPTY);

  FramesStep() {}

  @Override
  public void run(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot()) {
      if (!hasOlderLog(snapshot)) {
        return;
      }
      DigestMask mask = snapshot.mask();
      if (mask.isHiding()) {
        rename(
            store,
            snapshot,
            ColumnFamilies.PENDING,
            KeyRange.ALL,
            (key, value) -> key.length == Cid.DIGEST_BYTES ? mask.key(key) : key);
        rename(
            store,
            snapshot,
            ColumnFamilies.LOCAL,
            Space.MERGE_WANT.range(),
            (key, value) -> PendingCommitStore.storedKey(key, value, mask));
      }
    }
    store.writeBeforeOthers(
        new WriteBatch().put(ColumnFamilies.LOCAL, CONVERSION.storedKey(), new byte[0]));
  }

  /** A new store records its version at its second opening, and has nothing to convert. */
  private static boolean hasOlderLog(Snapshot snapshot) {
    try (Cursor log = snapshot.cursor(LogKeys.ENTRIES, KeyRange.ALL, false)) {
      return log.next() && Frame.isOfOlderFormat(log.value());
    }
  }

  private static void rename(
      KeyValueStore store,
      Snapshot snapshot,
      ColumnFamily column,
      KeyRange range,
      BinaryOperator<byte[]> newKey) {
    var batch = new WriteBatch();
    long bytes = 0;
    try (Cursor entries = snapshot.cursor(column, range, false)) {
      while (entries.next()) {
        byte[] value = entries.value();
        byte[] key = newKey.apply(entries.key(), value);
        if (!Arrays.equals(key, entries.key())) {
          batch.delete(column, entries.key()).put(column, key, value);
          bytes += value.length;
        }
        if (bytes >= BATCH_BYTES) {
          store.write(batch, Durability.OS);
          batch = new WriteBatch();
          bytes = 0;
        }
      }
    }
    if (!batch.isEmpty()) {
      store.write(batch, Durability.OS);
    }
  }
}
