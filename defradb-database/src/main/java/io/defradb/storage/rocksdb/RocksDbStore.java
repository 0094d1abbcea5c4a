package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.PrivateFiles;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * The persistent implementation of the database's ordered key-value store, backed by RocksDB in one
 * directory. All column families share one write-ahead log. Concurrent writers share one write to
 * the log, and one sync if they request it.
 *
 * <p>{@link #close} waits for readers for ten seconds. Snapshots and cursors that are open after
 * that remain valid, and the directory stays locked until they are closed. Any use of a closed
 * object fails with STORAGE_FAILED and cannot crash the process.
 */
public final class RocksDbStore implements KeyValueStore {
  private static final int COLUMNS_MAX = 256;
  private static final int CLOSE_WAIT_SECONDS = 10;
  private static final long STALL_MILLIS_MAX = 60_000;

  /** Each run adds a log and about three entries, which the next openings read until a flush. */
  private static final int RUN_ENTRIES_MAX = 30;

  private static final String DEFAULT_FAMILY =
      new String(RocksDB.DEFAULT_COLUMN_FAMILY, StandardCharsets.UTF_8);

  /**
   * The name is not in RocksDB's form, because the file does not belong to the store until it is
   * added.
   */
  static final String LOADED_FILE = "loaded.part";

  private final Path directory;
  private final FolderGuard guard;
  private final RocksDbSettings settings;
  private final RocksDbOptions tuning;
  private final RocksDB database;
  private final List<ColumnFamily> columns;
  private final List<ColumnFamilyHandle> handles;
  private final @Nullable ColumnFamilyHandle[] familyById =
      new @Nullable ColumnFamilyHandle[COLUMNS_MAX];
  private final int[] numberById = new int[COLUMNS_MAX];
  private final SpaceGuard space;
  private final WriteOptions unsynced;
  private final WriteOptions synced;
  private final CountDownLatch freed = new CountDownLatch(1);
  private final NativeRefCount lease = new NativeRefCount("store is closed", this::free);

  /** Write-locked while only some column families have the changes of a large write. */
  private final StampedLock agreement = new StampedLock();

  private volatile boolean isDiscarded;

  private RocksDbStore(
      Path directory,
      FolderGuard guard,
      RocksDbSettings settings,
      RocksDbOptions tuning,
      RocksDB database,
      List<ColumnFamily> columns,
      List<ColumnFamilyHandle> handles,
      SpaceGuard space) {
    this.directory = directory;
    this.guard = guard;
    this.settings = settings;
    this.tuning = tuning;
    this.database = database;
    this.handles = handles;
    this.space = space;
    this.unsynced = tuning.own(new WriteOptions().setNoSlowdown(true));
    this.synced = tuning.own(new WriteOptions().setNoSlowdown(true).setSync(true));
    this.columns = columns;
    Arrays.fill(numberById, -1);
    for (int i = 0; i < columns.size(); i++) {
      int id = columns.get(i).id();
      familyById[id] = handles.get(i);
      numberById[id] = handles.get(i).getID();
    }
  }

  /**
   * Opens the store in {@code directory}, and creates it if necessary. Column families that a later
   * version of this program added stay unchanged.
   *
   * @throws DefraException STORAGE_LOCKED, STORAGE_FULL, STORAGE_FAILED, CORRUPT; FOREIGN_STORE:
   *     the directory contains another program's data, which was not changed
   */
  public static RocksDbStore open(
      Path directory, List<ColumnFamily> columns, RocksDbSettings settings) {
    if (columns.stream().map(ColumnFamily::id).distinct().count() != columns.size()) {
      throw new IllegalArgumentException("two column families with the same id: " + columns);
    }
    StoreFolder.requireUsable(directory);
    FolderGuard guard = guard(directory);
    NativeLibrary.load(settings.nativeDirectory());
    var tuning = new RocksDbOptions(settings);
    try {
      syncLogs(directory);
      var space = new SpaceGuard(() -> usableBytes(directory), settings.reserveBytes());
      var handles = new ArrayList<ColumnFamilyHandle>();
      RocksDB database =
          RocksDB.open(
              tuning.database(),
              directory.toString(),
              descriptors(directory, columns, tuning),
              handles);
      var store =
          new RocksDbStore(directory, guard, settings, tuning, database, columns, handles, space);
      store.recover();
      return store;
    } catch (RocksDBException e) {
      tuning.close();
      release(guard);
      throw RocksDbErrors.translateOpening(e, directory.toString());
    } catch (IOException | UncheckedIOException e) {
      tuning.close();
      release(guard);
      throw cannotOpen(directory, e);
    }
  }

  /** Locks the directory, and creates it if necessary. */
  private static FolderGuard guard(Path directory) {
    try {
      PrivateFiles.makeClosedFolder(directory);
      FolderGuard guard = FolderGuard.acquire(directory);
      if (guard == null) {
        throw RocksDbErrors.locked(directory.toString(), null);
      }
      return guard;
    } catch (IOException e) {
      throw cannotOpen(directory, e);
    }
  }

  private static DefraException cannotOpen(Path directory, Exception cause) {
    return new DefraException(
        ErrorCode.STORAGE_FAILED, "cannot open store", "Directory", directory, "Cause", cause);
  }

  private static void release(FolderGuard guard) {
    try {
      guard.close();
    } catch (IOException e) {
      // The operating system releases the lock when the process ends.
    }
  }

  /**
   * Syncs the logs of a killed process, which may only be in the operating system's memory. RocksDB
   * syncs only its current log, but {@link #bulkLoad} promises that all earlier writes are on disk.
   */
  private static void syncLogs(Path directory) throws IOException {
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
      for (Path log : logs) {
        if (Files.isDirectory(log)) {
          continue; // created by FormatFile against older programs
        }
        try (var file = FileChannel.open(log, StandardOpenOption.WRITE)) {
          file.force(false);
        } catch (NoSuchFileException e) {
          // Deleted by a process that has the store open: opening will report that.
        }
      }
    }
  }

  /**
   * Returns the given column families in their order, then all others in the store, because RocksDB
   * must open all of them.
   */
  private static List<ColumnFamilyDescriptor> descriptors(
      Path directory, List<ColumnFamily> columns, RocksDbOptions tuning) throws RocksDBException {
    var descriptors = new ArrayList<ColumnFamilyDescriptor>();
    var names = new ArrayList<String>();
    for (ColumnFamily columnFamily : columns) {
      names.add(columnFamily.name());
      descriptors.add(
          new ColumnFamilyDescriptor(
              columnFamily.name().getBytes(StandardCharsets.UTF_8),
              tuning.column(columnFamily.access(), columnFamily.isSealed())));
    }
    var others = new ArrayList<String>(List.of(DEFAULT_FAMILY));
    if (Files.exists(directory.resolve("CURRENT"))) {
      try (var options = new Options()) {
        for (byte[] name : RocksDB.listColumnFamilies(options, directory.toString())) {
          others.add(new String(name, StandardCharsets.UTF_8));
        }
      }
    }
    for (String other : others) {
      if (!names.contains(other)) {
        names.add(other);
        descriptors.add(
            new ColumnFamilyDescriptor(
                other.getBytes(StandardCharsets.UTF_8),
                tuning.column(ColumnFamily.Access.SCAN, true)));
      }
    }
    return descriptors;
  }

  /** Returns the free disk space. A {@code FileStore} needs a mount point, which a chroot lacks. */
  private static long usableBytes(Path directory) {
    long usable = directory.toFile().getUsableSpace();
    if (usable == 0 && !Files.isDirectory(directory)) {
      throw new DefraException(ErrorCode.STORAGE_FAILED, "cannot read free disk space");
    }
    return usable;
  }

  RocksDB database() {
    return database;
  }

  ColumnFamilyHandle family(ColumnFamily columnFamily) {
    ColumnFamilyHandle family = familyById[columnFamily.id()];
    if (family == null) {
      throw new IllegalArgumentException("unknown column family: " + columnFamily);
    }
    return family;
  }

  /** Completes a write that a killed process had decided. */
  private void recover() {
    try {
      ScratchStore.clear(directory);
      Map<String, ColumnFamilyHandle> families = new HashMap<>();
      for (ColumnFamilyHandle handle : handles) {
        families.put(new String(handle.getName(), StandardCharsets.UTF_8), handle);
      }
      LargeWrite.recover(directory, database, families);
    } catch (RocksDBException e) {
      close();
      throw RocksDbErrors.translate(e);
    } catch (IOException e) {
      close();
      throw new DefraException(
          ErrorCode.STORAGE_FAILED, "large write not finished", "Directory", directory, "Cause", e);
    }
  }

  @Override
  public Snapshot snapshot() {
    long stamp = agreement.tryOptimisticRead();
    if (stamp != 0) {
      Snapshot snapshot = newSnapshot();
      if (agreement.validate(stamp)) {
        return snapshot;
      }
      snapshot.close();
    }
    stamp = agreement.readLock();
    try {
      return newSnapshot();
    } finally {
      agreement.unlockRead(stamp);
    }
  }

  private Snapshot newSnapshot() {
    lease.acquire();
    try {
      return new RocksDbSnapshot(this, database, lease);
    } catch (RuntimeException | Error e) {
      lease.release();
      throw e;
    }
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    write(batch, durability == Durability.SYNC ? synced : unsynced);
  }

  /**
   * Writes without the log. The changes are lost if the process ends before they are in a table
   * file.
   */
  void writeUnlogged(WriteBatch batch) {
    try (var unlogged = new WriteOptions().setNoSlowdown(true).setDisableWAL(true)) {
      write(batch, unlogged);
    }
  }

  private void write(WriteBatch batch, WriteOptions options) {
    byte[] encoded = BatchEncoder.encode(batch.operations(), numberById);
    space.check(encoded.length);
    lease.acquire();
    try (var nativeBatch = new org.rocksdb.WriteBatch(encoded)) {
      writeWhenThereIsRoom(options, nativeBatch);
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e);
    } finally {
      lease.release();
    }
  }

  /**
   * Writes, and waits if all memtables are full until one is flushed. RocksDB must not wait itself:
   * if a flush finds the disk full, a waiting writer keeps RocksDB from recovering, and both wait
   * indefinitely.
   */
  private void writeWhenThereIsRoom(WriteOptions options, org.rocksdb.WriteBatch batch)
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

  /** Writes the entries to a table file and adds it to the column family. */
  @Override
  public void bulkLoad(ColumnFamily columnFamily, Cursor entries) {
    ColumnFamilyHandle family = family(columnFamily);
    lease.acquire();
    try (ColumnFamilyOptions options = family.getDescriptor().getOptions();
        var file = new SstFile(directory.resolve(LOADED_FILE), options)) {
      if (file.fill(entries)) {
        database.syncWal();
        file.addTo(database, family);
      }
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e);
    } catch (IOException e) {
      throw new DefraException(ErrorCode.STORAGE_FAILED, "cannot remove " + LOADED_FILE, e);
    } finally {
      lease.release();
    }
  }

  /** Writes the changes to table files and adds them to their column families. */
  @Override
  public BulkWrite beginBulk() {
    flush(); // its files bypass the log, so they must not depend on entries that are only there
    lease.acquire(); // an unusable store needs these files at its next opening
    try {
      return LargeWrite.begin(this, directory, space);
    } finally {
      lease.release();
    }
  }

  /** A change of the store that runs while no snapshot can be created. */
  interface Change {
    void run() throws RocksDBException, IOException;
  }

  void whileUnreadable(Change change) throws RocksDBException, IOException {
    lease.acquire();
    long stamp = agreement.writeLock();
    try {
      change.run();
    } finally {
      agreement.unlockWrite(stamp);
      lease.release();
    }
  }

  /** Makes the store unusable until it is opened again. */
  void markUnusable() {
    lease.close();
  }

  @Override
  public boolean hasScratch() {
    return true;
  }

  @Override
  public KeyValueStore openScratch() {
    return ScratchStore.open(directory, columns, settings);
  }

  /** Closes the store without writing to disk what is only in memory. */
  void discard() {
    try {
      database.setDBOptions(MutableDBOptions.builder().setAvoidFlushDuringShutdown(true).build());
    } catch (RocksDBException e) {
      // The data is written, which only costs time.
    }
    isDiscarded = true;
    close();
  }

  @Override
  public long sizeBytes() {
    lease.acquire();
    try {
      return database.getAggregatedLongProperty("rocksdb.total-sst-files-size")
          + database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e);
    } finally {
      lease.release();
    }
  }

  /** Writes memtables to table files, so that the write-ahead log is no longer needed. */
  @Override
  public void flush() {
    lease.acquire();
    try (var options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      database.flush(options, handles);
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e);
    } finally {
      lease.release();
    }
  }

  /** Closes the store. Flushes its data first, so that the next opening need not replay them. */
  @Override
  public void close() {
    lease.close();
    try {
      if (!freed.await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new DefraException(
            ErrorCode.STORAGE_FAILED, "store is still being read", "Seconds", CLOSE_WAIT_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void free() {
    try {
      if (!isDiscarded && isWorthFlushing()) {
        try (var options = new FlushOptions().setWaitForFlush(true)) {
          database.flush(options, handles);
        }
      }
    } catch (RocksDBException e) {
      // The log has everything: the next opening replays it, as after a crash.
    } finally {
      handles.forEach(ColumnFamilyHandle::close);
      database.close();
      tuning.close();
      release(guard);
      freed.countDown();
    }
  }

  /** Returns whether the memtables have more than a few entries about runs. */
  private boolean isWorthFlushing() throws RocksDBException {
    long ofRuns = 0;
    for (int i = 0; i < handles.size(); i++) {
      long entries =
          database.getLongProperty(handles.get(i), "rocksdb.num-entries-active-mem-table")
              + database.getLongProperty(handles.get(i), "rocksdb.num-entries-imm-mem-tables");
      if (i < columns.size() && columns.get(i).access() == ColumnFamily.Access.RUNS) {
        ofRuns += entries;
      } else if (entries > 0) {
        return true;
      }
    }
    return ofRuns > RUN_ENTRIES_MAX;
  }
}
