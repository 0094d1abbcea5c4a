package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.PrivateFiles;
import io.defradb.storage.BootId;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.ColumnRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.StoreCheckpoint;
import io.defradb.storage.StoreFile;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.StampedLock;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/**
 * The persistent implementation of the database's ordered key-value store, backed by RocksDB in one
 * directory. All column families share one write-ahead log. Concurrent writers share one write to
 * the log, and one sync if they request it. The table files alone always hold a consistent earlier
 * state. {@link StoreRecovery} keeps the store readable while it cannot write.
 *
 * <p>{@link #close} waits for readers for ten seconds. Snapshots and cursors that are open after
 * that remain valid, and the directory stays locked until they are closed. Any use of a closed
 * object fails with STORAGE_FAILED and cannot crash the process.
 */
public final class RocksDbStore implements KeyValueStore {
  private final RocksDbOpener opener;
  private final FolderGuard guard;
  private final SpaceGuard space;
  private final StoreRecovery recovery;
  private final LogSync logSync;
  private final ManualCompaction compaction;

  /** Write-locked while only some column families have the changes of a large write. */
  private final StampedLock agreement = new StampedLock();

  /** A change of the store's files. */
  interface Change {
    void run(RocksDbInstance instance) throws RocksDBException, IOException;
  }

  private RocksDbStore(RocksDbOpener opener, FolderGuard guard, LossPolicy policy)
      throws IOException {
    this.opener = opener;
    this.guard = guard;
    this.space = SpaceGuard.of(opener.directory(), opener.settings().reserveBytes());
    this.recovery = new StoreRecovery(opener, space, policy);
    this.logSync = new LogSync(recovery, opener.directory());
    this.compaction = new ManualCompaction(this, opener.directory());
  }

  /** Opens a store that must have all acknowledged writes; see the other method. */
  public static RocksDbStore open(
      Path directory, List<ColumnFamily> columns, RocksDbSettings settings) {
    return open(
        directory, columns, settings, new LossPolicy(BootId.read(), false, new WriteBatch()));
  }

  /**
   * Opens the store in {@code directory}, and creates it if necessary. Column families that a later
   * version of this program added stay unchanged. On a full disk, an existing store is opened for
   * reading, and accepts writes as soon as there is space.
   *
   * @throws DefraException STORAGE_LOCKED, STORAGE_FULL, STORAGE_FAILED, CORRUPT; FOREIGN_STORE:
   *     the directory contains another program's data, which was not changed
   */
  public static RocksDbStore open(
      Path directory, List<ColumnFamily> columns, RocksDbSettings settings, LossPolicy policy) {
    if (columns.stream().map(ColumnFamily::id).distinct().count() != columns.size()) {
      throw new IllegalArgumentException("two column families with the same id: " + columns);
    }
    StoreFolder.requireUsable(directory);
    try {
      PrivateFiles.makeClosedFolder(directory);
      FolderGuard guard = FolderGuard.acquire(directory);
      try {
        NativeLibrary.load(settings.nativeDirectory());
        StoreFolder.deleteTemporaryFiles(directory);
        var opener = new RocksDbOpener(directory, columns, settings, new StoreFailures());
        return new RocksDbStore(opener, guard, policy);
      } catch (IOException | RuntimeException | Error e) {
        guard.close();
        throw e;
      }
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot open store", directory, e);
    }
  }

  @Override
  public Snapshot snapshot() {
    long stamp = agreement.tryOptimisticRead();
    if (stamp != 0) {
      Snapshot snapshot = recovery.read(RocksDbInstance::snapshot);
      if (agreement.validate(stamp)) {
        return snapshot;
      }
      snapshot.close();
    }
    stamp = agreement.readLock();
    try {
      return recovery.read(RocksDbInstance::snapshot);
    } finally {
      agreement.unlockRead(stamp);
    }
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    change(instance -> {
      byte[] encoded = instance.encode(batch);
      if (batch.isUrgent()) {
        space.checkUrgent(encoded.length);
      } else if (!batch.isFreeingSpace() || !space.hasHalfReserve(encoded.length)) {
        space.check(encoded.length);
      }
      long before = instance.sequence();
      instance.write(encoded, durability);
      long sequence = before + batch.operations().size();
      if (hasData(batch)) {
        recovery.acknowledged().note(sequence, durability);
      }
      if (durability == Durability.SYNC) {
        logSync.noteSynced(sequence);
      }
    });
  }

  @Override
  public void sync() {
    logSync.sync();
  }

  @Override
  public boolean isSynced() {
    return logSync.isSynced();
  }

  private static boolean hasData(WriteBatch batch) {
    for (WriteBatch.Operation operation : batch.operations()) {
      if (operation.columnFamily().access() != ColumnFamily.Access.RUNS) {
        return true;
      }
    }
    return false;
  }

  /** Writes the batch into the reserve of disk space, if necessary. */
  @Override
  public void writeBeforeOthers(WriteBatch batch) {
    recovery.writeBeforeOthers(batch);
  }

  /** Writes the changes to table files and adds them to their column families. */
  @Override
  public BulkWrite beginBulk() {
    flush(); // shortens the flush of the commit, for which other writers wait
    return LargeWrite.begin(this, opener.directory(), space);
  }

  ColumnFamilyOptions optionsOf(ColumnFamily columnFamily) {
    return recovery.read(instance -> instance.optionsOf(columnFamily));
  }

  /** Runs a change, or throws why the store cannot write. */
  void change(Change change) {
    recovery.change(change);
  }

  /** Runs a part of a change while no snapshot can be created. */
  void whileUnreadable(RocksDbInstance instance, Change change)
      throws RocksDBException, IOException {
    long stamp = agreement.writeLock();
    try {
      change.run(instance);
    } finally {
      agreement.unlockWrite(stamp);
    }
  }

  /** Makes the store unusable until it is opened again. */
  void markUnusable() {
    recovery.stop(
        new DefraException(
            ErrorCode.STORAGE_FAILED, "store failed during a large write: restart to complete it"));
  }

  @Override
  public boolean hasScratch() {
    return true;
  }

  @Override
  public KeyValueStore openScratch() {
    return ScratchStore.open(opener.directory(), opener.columns(), space);
  }

  @Override
  public StoreCheckpoint checkpoint() {
    space.checkUrgent(recovery.read(RocksDbInstance::memtableBytes)); // they are flushed
    return RocksDbCheckpoint.create(this, opener);
  }

  /** Runs a change while no large write is half applied. */
  void betweenLargeWrites(Change change) {
    change(instance -> {
      long stamp = agreement.readLock();
      try {
        DefraException writeFailure = recovery.writeFailure();
        if (writeFailure != null) {
          throw writeFailure;
        }
        change.run(instance);
      } finally {
        agreement.unlockRead(stamp);
      }
    });
  }

  @Override
  public boolean compact(List<ColumnRange> ranges) {
    return compaction.compact(ranges);
  }

  @Override
  public void scrub() {
    scrub(opener.columns());
  }

  @Override
  public void scrub(List<ColumnFamily> columns) {
    compaction.scrub(columns);
  }

  @Override
  public Optional<Path> damagedCopy() {
    return new StoreReplacement(opener.directory()).damagedCopy();
  }

  @Override
  public void cancelCompactions() {
    compaction.cancel();
  }

  @Override
  public List<StoreFile> files() {
    return LiveFile.all(opener.directory(), () -> recovery.read(RocksDbInstance::tables));
  }

  @Override
  public long sizeBytes() {
    return recovery.read(RocksDbInstance::sizeBytes);
  }

  /** Writes memtables to table files, so that the write-ahead log is no longer needed. */
  @Override
  public void flush() {
    change(instance -> {
      long stored = recovery.acknowledged().stored();
      instance.flush();
      recovery.acknowledged().note(stored, Durability.SYNC);
    });
  }

  @Override
  public Optional<DefraException> failure() {
    return Optional.ofNullable(opener.failures().damage())
        .or(() -> Optional.ofNullable(recovery.writeFailure()))
        .or(() -> Optional.ofNullable(space.shortage(0)))
        .or(() -> Optional.ofNullable(opener.failures().recent()));
  }

  @Override
  public boolean hasLostWrites() {
    return LossFile.exists(opener.directory());
  }

  @Override
  public void forgetLostWrites() {
    LossFile.delete(opener.directory());
  }

  @Override
  public void recover() {
    recovery.recover();
  }

  /** Closes the store. Flushes its data first, so that the next opening need not replay them. */
  @Override
  public void close() {
    try {
      if (recovery.writeFailure() == null && recovery.read(RocksDbInstance::isWorthFlushing)) {
        flush();
      }
    } catch (DefraException e) {
      // The log has everything: the next opening replays it, as after a crash.
    }
    recovery.close(guard::close);
  }
}
