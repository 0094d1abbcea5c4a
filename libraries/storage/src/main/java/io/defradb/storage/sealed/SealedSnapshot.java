package io.defradb.storage.sealed;

import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a snapshot of a key-value store that is encrypted at rest, and decrypts values when they
 * are read.
 */
record SealedSnapshot(Snapshot snapshot, ValueSealer sealer, DigestMask mask) implements Snapshot {
  @Override
  public byte @Nullable [] get(ColumnFamily columnFamily, byte[] key) {
    byte[] sealed = snapshot.get(columnFamily, key);
    return sealed == null || !columnFamily.isSealed()
        ? sealed
        : sealer.open(columnFamily, key, sealed);
  }

  @Override
  public Cursor cursor(ColumnFamily columnFamily, KeyRange range, boolean isReverse) {
    return decrypting(columnFamily, snapshot.cursor(columnFamily, range, isReverse));
  }

  @Override
  public Cursor scan(ColumnFamily columnFamily, KeyRange range) {
    return decrypting(columnFamily, snapshot.scan(columnFamily, range));
  }

  private Cursor decrypting(ColumnFamily columnFamily, Cursor cursor) {
    return columnFamily.isSealed() ? new SealedCursor(columnFamily, cursor, sealer) : cursor;
  }

  @Override
  public void close() {
    snapshot.close();
  }

  private record SealedCursor(ColumnFamily columnFamily, Cursor cursor, ValueSealer sealer)
      implements Cursor {
    @Override
    public boolean next() {
      return cursor.next();
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      return sealer.open(columnFamily, cursor.key(), cursor.value());
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
