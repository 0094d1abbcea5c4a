package io.defradb.db.upgrade;

import io.defradb.db.LocalState.Space;
import io.defradb.db.keys.ColumnFamilies;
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
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BinaryOperator;

/**
 * Upgrades format 2 to 3. It hides the digests of the blocks and commits that wait, and leaves the
 * rest to a conversion in the background. All other entries of format 2 stay readable.
 */
public final class FramesStep implements FormatStep {
  private static final int BATCH_BYTES = 1 << 20;

  FramesStep() {}

  /** Returns the key in {@link Space#RETENTION} that exists until the conversion has ended. */
  public static byte[] conversionKey() {
    return new byte[] {'v'};
  }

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
            KeyRange.prefix(local(Space.MERGE_WANT, new byte[0])),
            (key, value) -> local(Space.MERGE_WANT, PendingCommitStore.keyOf(key[1], value, mask)));
      }
    }
    store.writeBeforeOthers(
        new WriteBatch()
            .put(ColumnFamilies.LOCAL, local(Space.RETENTION, conversionKey()), new byte[0]));
  }

  /** A new store records its version at its second opening, and has nothing to convert. */
  private static boolean hasOlderLog(Snapshot snapshot) {
    try (Cursor log = snapshot.cursor(LogKeys.ENTRIES, KeyRange.ALL, false)) {
      return log.next() && Frame.isOfOlderFormat(log.value());
    }
  }

  private static byte[] local(Space space, byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put((byte) space.number()).put(key).array();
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
