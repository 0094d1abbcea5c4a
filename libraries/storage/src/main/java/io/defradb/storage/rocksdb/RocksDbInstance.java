package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * One opening of a RocksDB directory, for writing or only for reading, with its native objects.
 * They are freed when it is closed and its last snapshot is, too. Any later use fails with
 * STORAGE_FAILED and cannot crash the process. Thread-safe.
 */
final class RocksDbInstance implements AutoCloseable {
  private static final int COLUMNS_MAX = 256;
  private static final int CLOSE_WAIT_SECONDS = 10;
  private static final long STALL_MILLIS_MAX = 60_000;

  /** Each run adds a log and about three entries, which the next openings read until a flush. */
  private static final int RUN_ENTRIES_MAX = 30;

  private final RocksDB database;
  private final List<ColumnFamily> columns;
  private final List<ColumnFamilyHandle> handles;
  private final boolean isWritable;
  private final RocksDbOptions tuning;
  private final StoreFailures failures;
  private final Map<String, ColumnFamilyHandle> familyByName = new HashMap<>();
  private final @Nullable ColumnFamilyHandle[] familyById =
      new @Nullable ColumnFamilyHandle[COLUMNS_MAX];
  private final int[] numberById = new int[COLUMNS_MAX];
  private final WriteOptions unsynced;
  private final WriteOptions synced;
  private final CountDownLatch freed = new CountDownLatch(1);
  private final NativeRefCount lease = new NativeRefCount("store is closed", this::free);
  private volatile boolean hasWriters = true;
  private final NativeRefCount writers =
      new NativeRefCount("store accepts no writes", () -> hasWriters = false);
  private Runnable afterFree = () -> {};

  /** A call of RocksDB. */
  private interface Call<T> {
    T run() throws RocksDBException;
  }

  /**
   * Takes ownership of an open database.
   *
   * @param handles one for each of {@code columns}
   */
  RocksDbInstance(
      RocksDB database,
      List<ColumnFamily> columns,
      List<ColumnFamilyHandle> handles,
      boolean isWritable,
      RocksDbOptions tuning,
      StoreFailures failures) {
    this.database = database;
    this.columns = columns;
    this.handles = handles;
    this.isWritable = isWritable;
    this.tuning = tuning;
    this.failures = failures;
    this.unsynced = tuning.own(new WriteOptions().setNoSlowdown(true));
    this.synced = tuning.own(new WriteOptions().setNoSlowdown(true).setSync(true));
    Arrays.fill(numberById, -1);
    for (int i = 0; i < columns.size(); i++) {
      int id = columns.get(i).id();
      familyByName.put(columns.get(i).name(), handles.get(i));
      if (id != 0) {
        familyById[id] = handles.get(i);
        numberById[id] = handles.get(i).getID();
      }
    }
  }

  RocksDB database() {
    return database;
  }

  StoreFailures failures() {
    return failures;
  }

  boolean isWritable() {
    return isWritable;
  }

  ColumnFamilyHandle family(ColumnFamily columnFamily) {
    ColumnFamilyHandle family = familyById[columnFamily.id()];
    if (family == null) {
      throw new IllegalArgumentException("unknown column family: " + columnFamily);
    }
    return family;
  }

  ColumnFamilyHandle family(String name) {
    ColumnFamilyHandle family = familyByName.get(name);
    if (family == null) {
      throw new IllegalArgumentException("unknown column family: " + name);
    }
    return family;
  }

  boolean hasFamily(String name) {
    return familyByName.containsKey(name);
  }

  Snapshot snapshot() {
    lease.acquire();
    try {
      return new RocksDbSnapshot(this, database, lease);
    } catch (RuntimeException | Error e) {
      lease.release();
      throw e;
    }
  }

  /** Returns a copy of a column family's options; close it. */
  ColumnFamilyOptions optionsOf(ColumnFamily columnFamily) {
    return read(() -> family(columnFamily).getDescriptor().getOptions());
  }

  /** Returns RocksDB's number of the last entry that was written. Each entry takes one number. */
  long sequence() {
    lease.acquire();
    try {
      return database.getLatestSequenceNumber();
    } finally {
      lease.release();
    }
  }

  long sizeBytes() {
    return read(() -> database.getAggregatedLongProperty("rocksdb.total-sst-files-size"))
        + Math.max(0, memtableBytes() - tuning.memtableFilterBytes(columns));
  }

  long memtableBytes() {
    return read(() -> database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"));
  }

  /** Returns the names of the table files. */
  List<String> tables() {
    return read(() ->
        database.getLiveFilesMetaData().stream()
            .map(table -> table.fileName().replaceFirst("^[/\\\\]", ""))
            .sorted()
            .toList());
  }

  /** Returns how many flushes and compactions have failed. */
  long backgroundErrors() {
    return read(() -> database.getLongProperty("rocksdb.background-errors"));
  }

  /** Returns whether the memtables have more than a few entries about runs. */
  boolean isWorthFlushing() {
    long ofRuns = 0;
    for (int i = 0; i < handles.size(); i++) {
      long entries = entriesInMemory(handles.get(i));
      if (columns.get(i).access() == ColumnFamily.Access.RUNS) {
        ofRuns += entries;
      } else if (entries > 0) {
        return true;
      }
    }
    return ofRuns > RUN_ENTRIES_MAX;
  }

  private long entriesInMemory(ColumnFamilyHandle family) {
    return read(() ->
        database.getLongProperty(family, "rocksdb.num-entries-active-mem-table")
            + database.getLongProperty(family, "rocksdb.num-entries-imm-mem-tables"));
  }

  private <T> T read(Call<T> call) {
    lease.acquire();
    try {
      return call.run();
    } catch (RocksDBException e) {
      throw failures.note(e);
    } finally {
      lease.release();
    }
  }

  /**
   * Registers a writer. The methods that write need one, except {@link #writeUnlogged}, unless no
   * other thread knows this instance.
   */
  void beginChange() {
    lease.acquire();
    try {
      writers.acquire();
    } catch (DefraException e) {
      lease.release();
      throw e;
    }
  }

  void endChange() {
    writers.release();
    lease.release();
  }

  /**
   * Stops all changes of the directory; reading continues. Returns false while a writer is still
   * running.
   */
  boolean stopChanges() {
    writers.close();
    return !hasWriters
        && read(() -> {
          database.cancelAllBackgroundWork(true);
          return true;
        });
  }

  byte[] encode(WriteBatch batch) {
    return BatchEncoder.encode(batch.operations(), numberById);
  }

  void write(byte[] encoded, Durability durability) throws RocksDBException {
    try (var batch = new org.rocksdb.WriteBatch(encoded)) {
      writeAfterStall(durability == Durability.SYNC ? synced : unsynced, batch);
    }
  }

  /** Writes without the log. The changes are lost when the instance is closed. */
  void writeUnlogged(byte[] encoded) throws RocksDBException {
    lease.acquire();
    try (var unlogged = new WriteOptions().setNoSlowdown(true).setDisableWAL(true);
        var batch = new org.rocksdb.WriteBatch(encoded)) {
      writeAfterStall(unlogged, batch);
    } finally {
      lease.release();
    }
  }

  /**
   * Writes an entry without meaning to the log, and returns a sequence number not above its own.
   */
  long writeMarker() throws RocksDBException {
    return writeMarker(0);
  }

  /** Writes a marker whose key has that length. */
  long writeMarker(int keyBytes) throws RocksDBException {
    long before = sequence();
    try (var batch = new org.rocksdb.WriteBatch()) {
      batch.delete(new byte[keyBytes]);
      writeAfterStall(unsynced, batch);
    }
    return before + 1;
  }

  /**
   * Writes, and waits if all memtables are full until one is flushed. RocksDB must not wait itself:
   * if a flush finds the disk full, a waiting writer keeps RocksDB from recovering, and both wait
   * indefinitely.
   */
  private void writeAfterStall(WriteOptions options, org.rocksdb.WriteBatch batch)
      throws RocksDBException {
    for (long millis = 0; ; millis++) {
      try {
        database.write(options, batch);
        return;
      } catch (RocksDBException e) {
        if (!RocksDbErrors.isStall(e) || millis == STALL_MILLIS_MAX) {
          throw e;
        }
        try {
          Thread.sleep(1);
        } catch (InterruptedException interrupt) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  /** Writes all memtables to table files, so that the write-ahead log is no longer needed. */
  void flush() throws RocksDBException {
    try (var options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      database.flush(options, handles);
    }
  }

  /** Rejects new users. It may be called repeatedly. */
  @Override
  public void close() {
    lease.close();
  }

  /** Runs an action once the native objects are freed, or now if they are. */
  synchronized void afterFree(Runnable action) {
    if (isFreed()) {
      action.run();
    } else {
      afterFree = action;
    }
  }

  boolean isFreed() {
    return freed.getCount() == 0;
  }

  /** Waits for the snapshots of a closed instance. Throws STORAGE_FAILED after ten seconds. */
  void awaitFreed() {
    try {
      if (!freed.await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new DefraException(
            ErrorCode.STORAGE_FAILED, "store is still being read", "Seconds", CLOSE_WAIT_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void free() {
    handles.forEach(ColumnFamilyHandle::close);
    database.close();
    tuning.close();
    afterFree.run();
    freed.countDown();
  }
}
