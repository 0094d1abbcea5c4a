package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.file.FileSync;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Syncs the write-ahead log of a store on request, and tracks how far it is synced. Thread-safe.
 */
final class LogSync {
  private final StoreRecovery recovery;
  private final Path directory;

  /** RocksDB's sequence number up to which writes are on disk. */
  private final AtomicLong synced = new AtomicLong();

  /**
   * Set after a failed sync. The system may have dropped the pages, so a second sync of the same
   * file proves nothing. Only a new instance, which writes the data again, can clear it.
   */
  private boolean hasFailed;

  LogSync(StoreRecovery recovery, Path directory) {
    this.recovery = recovery;
    this.directory = directory;
  }

  boolean isSynced() {
    return sequence() <= synced.get();
  }

  /** Records that another operation has synced the writes up to a sequence number. */
  void noteSynced(long sequence) {
    synced.accumulateAndGet(sequence, Math::max);
  }

  void sync() {
    long required = sequence();
    if (required > synced.get()) {
      syncUpTo(required);
    }
  }

  private synchronized void syncUpTo(long required) {
    if (required <= synced.get()) {
      return; // the previous caller's sync has covered it
    }
    long sequence = sequence();
    try {
      if (recovery.writeFailure() != null && !hasFailed) {
        syncFiles();
      } else {
        recovery.change(instance -> {
          instance.database().syncWal();
          recovery.acknowledged().noteSynced(sequence);
        });
      }
    } catch (DefraException e) {
      hasFailed = true;
      throw e;
    }
    hasFailed = false;
    noteSynced(sequence);
  }

  /** Syncs the logs of a store that cannot write, so that its readers can continue. */
  private void syncFiles() {
    try {
      for (Path log : StoreFolder.logs(directory)) {
        FileSync.sync(log);
      }
      FileSync.sync(directory);
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot sync store", directory, e);
    }
  }

  private long sequence() {
    return recovery.read(RocksDbInstance::sequence);
  }
}
