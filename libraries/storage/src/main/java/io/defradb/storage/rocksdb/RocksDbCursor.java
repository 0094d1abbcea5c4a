package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Iterates over a key range of a column family with a native RocksDB iterator. RocksDB knows both
 * bounds, so it does not read deleted entries outside the range. Keeps its snapshot open until it
 * is closed.
 */
final class RocksDbCursor implements Cursor {
  private static final int BUFFER_BYTES = 2048;

  /** Receives the entries of a long scan, because native code allocates arrays slowly. */
  private final byte @Nullable [] buffer;

  private final Slice from;
  private final @Nullable Slice to;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private final StoreFailures failures;
  private final boolean isReverse;
  private final NativeRefCount snapshotLease;
  private State state = State.BEFORE_FIRST;
  private byte @Nullable [] key;

  private enum State {
    BEFORE_FIRST,
    AT_ENTRY,
    AT_END,
    CLOSED
  }

  /** Creates a cursor. The caller has acquired {@code snapshotLease}; the cursor releases it. */
  RocksDbCursor(
      RocksDbInstance instance,
      ColumnFamilyHandle family,
      org.rocksdb.Snapshot snapshot,
      KeyRange range,
      boolean isReverse,
      boolean isCached,
      NativeRefCount snapshotLease) {
    byte[] end = range.to();
    this.from = new Slice(range.from());
    this.to = end == null ? null : new Slice(end);
    this.options =
        new ReadOptions().setSnapshot(snapshot).setFillCache(isCached).setIterateLowerBound(from);
    if (to != null) {
      options.setIterateUpperBound(to);
    }
    this.failures = instance.failures();
    this.iterator = instance.database().newIterator(family, options);
    this.isReverse = isReverse;
    this.buffer = isCached ? null : new byte[BUFFER_BYTES];
    this.snapshotLease = snapshotLease;
  }

  @Override
  public boolean next() {
    key = null;
    switch (state) {
      case BEFORE_FIRST -> {
        if (isReverse) {
          iterator.seekToLast();
        } else {
          iterator.seekToFirst();
        }
      }
      case AT_ENTRY -> {
        if (isReverse) {
          iterator.prev();
        } else {
          iterator.next();
        }
      }
      case AT_END, CLOSED -> {
        return false;
      }
    }
    if (iterator.isValid()) {
      state = State.AT_ENTRY;
      return true;
    }
    state = State.AT_END;
    try {
      iterator.status();
    } catch (RocksDBException e) {
      throw failures.note(e);
    }
    return false;
  }

  @Override
  public byte[] key() {
    requireEntry();
    byte[] known = key;
    if (known == null) {
      int length = buffer == null ? Integer.MAX_VALUE : iterator.key(buffer);
      known =
          buffer != null && length <= BUFFER_BYTES ? Arrays.copyOf(buffer, length) : iterator.key();
      key = known;
    }
    return known;
  }

  @Override
  public byte[] value() {
    requireEntry();
    int length = buffer == null ? Integer.MAX_VALUE : iterator.value(buffer);
    return buffer != null && length <= BUFFER_BYTES
        ? Arrays.copyOf(buffer, length)
        : iterator.value();
  }

  private void requireEntry() {
    if (state == State.CLOSED) {
      throw new DefraException(ErrorCode.STORAGE_FAILED, "cursor is closed");
    }
    if (state != State.AT_ENTRY) {
      throw new IllegalStateException("no entry: next() was not called or was false");
    }
  }

  @Override
  public void close() {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    iterator.close();
    options.close();
    from.close();
    if (to != null) {
      to.close();
    }
    snapshotLease.release();
  }
}
