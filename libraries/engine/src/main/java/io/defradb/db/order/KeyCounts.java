package io.defradb.db.order;

import io.defradb.db.keys.DocumentKey;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.nio.ByteBuffer;

/**
 * Estimates the number of keys that end with a UUID. UUIDs are digests, so they are spread evenly.
 */
public final class KeyCounts {
  private KeyCounts() {}

  /**
   * Returns the exact number if it is below {@code sample}, and otherwise at least {@code sample}.
   */
  public static long estimate(Snapshot snapshot, ColumnFamily column, KeyRange range, int sample) {
    try (Cursor keys = snapshot.cursor(column, range, false)) {
      double first = 0;
      for (int count = 0; count < sample; count++) {
        if (!keys.next()) {
          return count;
        }
        first = count == 0 ? fraction(keys.key()) : first;
      }
      double covered = (fraction(keys.key()) - first) / (1 - first);
      return covered > 0 ? (long) (sample / covered) : sample;
    }
  }

  /** Returns the part of all UUIDs that are below the UUID of a key. */
  private static double fraction(byte[] key) {
    return (ByteBuffer.wrap(key).getLong(key.length - DocumentKey.UUID_BYTES) >>> 16) / 0x1p48;
  }
}
