package io.defradb.db;

import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports the column family of each look-up, and of each step of a cursor. */
public record CountingSnapshot(Snapshot snapshot, Consumer<ColumnFamily> onRead)
    implements Snapshot {
  @Override
  public byte @Nullable [] get(ColumnFamily column, byte[] key) {
    onRead.accept(column);
    return snapshot.get(column, key);
  }

  @Override
  public Cursor cursor(ColumnFamily column, KeyRange range, boolean isReverse) {
    Cursor cursor = snapshot.cursor(column, range, isReverse);
    return new Cursor() {
      @Override
      public boolean next() {
        onRead.accept(column);
        return cursor.next();
      }

      @Override
      public byte[] key() {
        return cursor.key();
      }

      @Override
      public byte[] value() {
        return cursor.value();
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public DigestMask mask() {
    return snapshot.mask();
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
