package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;

/**
 * Rewrites the files of a store without its deleted entries. For one thread at a time, except
 * {@link #cancel}.
 */
final class ManualCompaction {
  /** The least size at which RocksDB replaces its manifest. */
  static final int MANIFEST_BYTES = 1 << 20;

  private static final int MANIFEST_FLUSHES_MAX = 1_000;
  private static final int COMPACT_POLLS_MAX = 20;
  private static final int SCRUB_POLLS_MAX = 100;
  private static final long POLL_MILLIS = 50;

  private final RocksDbStore store;
  private final List<ColumnFamily> columns;
  private final Path directory;
  private @Nullable CompactRangeOptions running;
  private boolean isCancelled;

  ManualCompaction(RocksDbStore store, List<ColumnFamily> columns, Path directory) {
    this.store = store;
    this.columns = columns;
    this.directory = directory;
  }

  /** See {@link io.defradb.storage.KeyValueStore#compact}. */
  boolean compact() {
    var isComplete = new AtomicBoolean();
    store.change(
        instance ->
            isComplete.set(awaitOlderSnapshots(instance, instance.sequence(), COMPACT_POLLS_MAX)));
    compactColumns();
    return isComplete.get();
  }

  private void compactColumns() {
    store.flush();
    for (ColumnFamily column : columns) {
      if (column.access() != ColumnFamily.Access.RUNS) {
        store.change(instance -> compact(instance, column));
      }
    }
  }

  private void compact(RocksDbInstance instance, ColumnFamily column)
      throws RocksDBException, IOException {
    requireSpace(instance, column);
    try (var options = new CompactRangeOptions()) {
      options
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
          .setAllowWriteStall(true);
      try {
        setRunning(options);
        requireNotCancelled();
        instance.database().compactRange(instance.family(column), null, null, options);
      } catch (RocksDBException failure) {
        requireNotCancelled();
        throw failure;
      } finally {
        setRunning(null);
      }
    }
  }

  /** Rejects a compaction that would fill the disk, because that stops all writes. */
  private void requireSpace(RocksDbInstance instance, ColumnFamily column)
      throws RocksDBException, IOException {
    long bytes = 0;
    long entries = 0;
    long deletions = 0;
    for (var table :
        instance.database().getPropertiesOfAllTables(instance.family(column)).values()) {
      bytes += table.getDataSize();
      entries += table.getNumEntries() - table.getNumDeletions();
      deletions += table.getNumDeletions();
    }
    long needed = bytes / Math.max(1, entries) * (entries - deletions);
    if (needed > Files.getFileStore(directory).getUsableSpace()) {
      throw new DefraException(
          ErrorCode.STORAGE_FULL,
          "the disk has too little space to rewrite the store's files",
          "NeededBytes",
          needed);
    }
  }

  /** See {@link io.defradb.storage.KeyValueStore#scrub}. */
  void scrub() {
    store.change(this::awaitSnapshots);
    compactColumns();
    store.change(this::awaitSnapshots); // their cursors keep the replaced files
    store.change(this::replaceManifest);
  }

  private void awaitSnapshots(RocksDbInstance instance) throws RocksDBException {
    if (!awaitOlderSnapshots(instance, instance.writeMarker(), SCRUB_POLLS_MAX)) {
      throw new DefraException(
          ErrorCode.BUSY, "an open transaction, snapshot or export still reads the removed data");
    }
  }

  /** Returns whether all snapshots before a sequence number have been closed in time. */
  private boolean awaitOlderSnapshots(RocksDbInstance instance, long sequence, int pollsMax)
      throws RocksDBException {
    for (int polls = 0; polls < pollsMax; polls++) {
      long oldest = instance.database().getLongProperty("rocksdb.oldest-snapshot-sequence");
      if (oldest == 0 || oldest >= sequence) {
        return true;
      }
      requireNotCancelled();
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return false;
  }

  /**
   * The manifest names the first and last key of every former file, and the keys of unencrypted
   * indexes contain values. RocksDB replaces it only when it has grown, so this adds files with a
   * long, meaningless key.
   */
  private void replaceManifest(RocksDbInstance instance) throws RocksDBException, IOException {
    Path manifest = directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
    for (int flushes = 0; Files.exists(manifest); flushes++) {
      requireNotCancelled();
      if (flushes == MANIFEST_FLUSHES_MAX) {
        throw new DefraException(ErrorCode.BUSY, "the store's manifest was not replaced");
      }
      instance.writeMarker(MANIFEST_BYTES / 2);
      instance.database().compactRange();
    }
  }

  private synchronized void setRunning(@Nullable CompactRangeOptions options) {
    running = options;
    if (options != null) {
      options.setCanceled(isCancelled);
    }
  }

  private synchronized void requireNotCancelled() {
    if (isCancelled) {
      throw new CancellationException();
    }
  }

  synchronized void cancel() {
    isCancelled = true;
    setRunning(running);
  }
}
