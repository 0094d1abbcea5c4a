package io.defradb.storage.rocksdb;

import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import io.defradb.storage.memory.MemoryStore;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A consistent, read-only view of the on-disk key-value store, backed by a native RocksDB snapshot.
 * Keeps the store open until it is closed.
 */
final class RocksDbSnapshot implements Snapshot {
  private final RocksDbInstance instance;
  private final RocksDB database;
  private final org.rocksdb.Snapshot snapshot;
  private final ReadOptions options;
  private final NativeRefCount lease;

  /** Creates a snapshot. The caller has acquired the instance's lease; the snapshot releases it. */
  RocksDbSnapshot(RocksDbInstance instance, RocksDB database, NativeRefCount instanceLease) {
    this.instance = instance;
    this.database = database;
    this.snapshot = database.getSnapshot();
    this.options = new ReadOptions().setSnapshot(snapshot);
    this.lease =
        new NativeRefCount(
            "snapshot is closed",
            () -> {
              options.close();
              database.releaseSnapshot(snapshot);
              snapshot.close();
              instanceLease.release();
            });
  }

  @Override
  public byte @Nullable [] get(ColumnFamily columnFamily, byte[] key) {
    if (isMissing(columnFamily)) {
      return null;
    }
    lease.acquire();
    try {
      return database.get(instance.family(columnFamily), options, key);
    } catch (RocksDBException e) {
      throw instance.failures().note(e);
    } finally {
      lease.release();
    }
  }

  @Override
  public Cursor cursor(ColumnFamily columnFamily, KeyRange range, boolean isReverse) {
    return cursor(columnFamily, range, isReverse, true);
  }

  @Override
  public Cursor scan(ColumnFamily columnFamily, KeyRange range) {
    return cursor(columnFamily, range, false, false);
  }

  private Cursor cursor(
      ColumnFamily columnFamily, KeyRange range, boolean isReverse, boolean isCached) {
    if (isMissing(columnFamily)) {
      return new MemoryStore().snapshot().cursor(columnFamily, range, isReverse);
    }
    ColumnFamilyHandle family = instance.family(columnFamily);
    lease.acquire();
    try {
      return new RocksDbCursor(instance, family, snapshot, range, isReverse, isCached, lease);
    } catch (RuntimeException | Error e) {
      lease.release();
      throw e;
    }
  }

  /** Returns whether an older store, which is open for reading only, lacks a column family. */
  private boolean isMissing(ColumnFamily columnFamily) {
    return columnFamily.access() == ColumnFamily.Access.DERIVED
        && !instance.hasFamily(columnFamily.name());
  }

  @Override
  public void close() {
    lease.close();
  }
}
