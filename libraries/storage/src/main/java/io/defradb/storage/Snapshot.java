package io.defradb.storage;

import org.jspecify.annotations.Nullable;

/**
 * A consistent, read-only view of all column families of the key-value store at one moment.
 * Thread-safe, but its cursors are not.
 */
public interface Snapshot extends AutoCloseable {
  /** Returns the value, or {@code null} if the key does not exist. */
  byte @Nullable [] get(ColumnFamily columnFamily, byte[] key);

  /**
   * Returns a cursor over {@code range} in key order, or in reverse. It starts before the first
   * entry.
   */
  Cursor cursor(ColumnFamily columnFamily, KeyRange range, boolean isReverse);

  /** Returns a cursor in key order for many entries that are read once, and so are not cached. */
  default Cursor scan(ColumnFamily columnFamily, KeyRange range) {
    return cursor(columnFamily, range, false);
  }

  /** Returns the mask for the digests of blocks in keys and unencrypted values. */
  default DigestMask mask() {
    return DigestMask.NONE;
  }

  @Override
  void close();
}
