package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.ColumnRange;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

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
  private final Path directory;
  private @Nullable CompactRangeOptions running;
  private boolean isCancelled;

  ManualCompaction(RocksDbStore store, Path directory) {
    this.store = store;
    this.directory = directory;
  }

  /** See {@link io.defradb.storage.KeyValueStore#compact}. */
  boolean compact(List<ColumnRange> ranges) {
    var isComplete = new AtomicBoolean();
    store.change(instance ->
        isComplete.set(awaitOlderSnapshots(instance, instance.sequence(), COMPACT_POLLS_MAX)));
    compactRanges(ranges);
    return isComplete.get();
  }

  private void compactRanges(List<ColumnRange> ranges) {
    store.flush();
    for (ColumnRange range : ranges) {
      if (range.column().access() != ColumnFamily.Access.RUNS) {
        store.change(instance -> compact(instance, range));
      }
    }
  }

  private void compact(RocksDbInstance instance, ColumnRange range)
      throws RocksDBException, IOException {
    if (range.column().access() != ColumnFamily.Access.RETIRED) {
      requireSpace(instance, range);
    }
    byte[] from = range.keys().from();
    try (var options = new CompactRangeOptions()) {
      options
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
          .setAllowWriteStall(true);
      try {
        setRunning(options);
        requireNotCancelled();
        instance
            .database()
            .compactRange(
                instance.family(range.column()),
                from.length == 0 ? null : from,
                range.keys().to(),
                options);
      } catch (RocksDBException failure) {
        requireNotCancelled();
        throw failure;
      } finally {
        setRunning(null);
      }
    }
  }

  /** Rejects a compaction that would fill the disk, because that stops all writes. */
  private void requireSpace(RocksDbInstance instance, ColumnRange range) throws RocksDBException {
    long bytes = 0;
    long entries = 0;
    long deletions = 0;
    for (TableProperties table : tables(instance, range)) {
      bytes += table.getDataSize();
      entries += table.getNumEntries() - table.getNumDeletions();
      deletions += table.getNumDeletions();
    }
    long needed = bytes / Math.max(1, entries) * (entries - deletions);
    // A FileStore would need a mount point, which a chroot lacks.
    if (needed > directory.toFile().getUsableSpace()) {
      throw new DefraException(
          ErrorCode.STORAGE_FULL,
          "the disk has too little space to rewrite the store's files",
          "NeededBytes",
          needed);
    }
  }

  private static Collection<TableProperties> tables(RocksDbInstance instance, ColumnRange range)
      throws RocksDBException {
    ColumnFamilyHandle family = instance.family(range.column());
    byte[] to = range.keys().to();
    // RocksDB's Java binding of getPropertiesOfTablesInRange returns an object of another class.
    Set<String> names =
        instance.database().getColumnFamilyMetaData(family).levels().stream()
            .flatMap(level -> level.files().stream())
            .filter(file -> Arrays.compareUnsigned(file.largestKey(), range.keys().from()) >= 0)
            .filter(file -> to == null || Arrays.compareUnsigned(file.smallestKey(), to) < 0)
            .map(file -> new File(file.fileName()).getName())
            .collect(Collectors.toSet());
    return instance.database().getPropertiesOfAllTables(family).entrySet().stream()
        .filter(table -> names.contains(new File(table.getKey()).getName()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** See {@link io.defradb.storage.KeyValueStore#scrub}. */
  void scrub(List<ColumnFamily> columns) {
    store.change(this::awaitSnapshots);
    compactRanges(ColumnRange.all(columns));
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
