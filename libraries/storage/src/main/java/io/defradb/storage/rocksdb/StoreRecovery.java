package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.rocksdb.AcknowledgedWrites.Mark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;

/**
 * Owns the current {@link RocksDbInstance} of a store, and replaces it when that lets the store
 * write again. After a file error RocksDB rejects all writes until it is opened again, and it
 * cannot be opened for writing on a full disk. Reads continue throughout:
 *
 * <ol>
 *   <li>A read-only instance replaces the failed one, or is the first one on a full disk.
 *   <li>The failed instance is freed when its last snapshot is closed.
 *   <li>A writable instance replaces the read-only one as soon as it can be opened.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class StoreRecovery {
  private static final Logger LOG = Loggers.get("db");
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final RocksDbOpener opener;
  private final Path directory;
  private final SpaceGuard space;
  private final String bootId;

  /** The batches of {@link #writeBeforeOthers} that wait for a writable instance. */
  private final List<WriteBatch> deferred = new ArrayList<>();

  private volatile RocksDbInstance current;
  private volatile @Nullable AcknowledgedWrites acknowledged;

  /** The reason for which writes are rejected; null while they are accepted. */
  private volatile @Nullable DefraException writeFailure;

  /** Set if only a new process can accept writes again. */
  private volatile boolean isFinal;

  /** The writable instance that failed last. It locks the directory until it is freed. */
  private @Nullable RocksDbInstance failed;

  private long nextAttemptNanos = System.nanoTime();
  private long backgroundErrors;

  /** Opens the store in a locked directory. */
  StoreRecovery(RocksDbOpener opener, SpaceGuard space, LossPolicy policy) throws IOException {
    this.opener = opener;
    this.directory = opener.directory();
    this.space = space;
    this.bootId = policy.bootId();
    if (!StoreFolder.hasStore(directory)) {
      Files.deleteIfExists(directory.resolve(AcknowledgedWrites.NAME));
      this.current = openWritable(false);
      return;
    }
    LogCheck check = LogCheck.run(directory, opener, AcknowledgedWrites.read(directory), policy);
    RocksDbInstance reader = check.reader();
    if (check.hasLoss() || check.hasUnsyncedLoss()) {
      try {
        LossFile.create(directory);
      } catch (IOException e) {
        reader.close();
        throw e;
      }
    }
    boolean isReadable =
        !check.hasLoss()
            && !LargeWrite.isDecided(directory)
            && opener.columns().stream().allMatch(column -> reader.hasFamily(column.name()));
    if (check.hasLoss()) {
      deferred.add(policy.afterLoss());
    }
    DefraException full = isReadable && !fitsIntoReserve() ? space.shortage(0) : null;
    if (full == null) {
      reader.close();
      try {
        this.current = openWritable(check.hasLoss());
        return;
      } catch (DefraException e) {
        if (!isReadable || e.code() != ErrorCode.STORAGE_FULL) {
          throw e;
        }
        full = e;
      }
    }
    this.current = reader.isFreed() ? openReadOnly() : reader;
    this.writeFailure = full;
    LOG.atWarn()
        .addKeyValue("Error", full.getMessage())
        .log("The disk is full, the store is read-only until there is space");
  }

  /**
   * Returns whether writes that free space remain possible after an opening has flushed the logs.
   */
  private boolean fitsIntoReserve() {
    return space.hasHalfReserve(
        StoreFolder.logs(directory).stream().mapToLong(log -> log.toFile().length()).sum());
  }

  private RocksDbInstance openReadOnly() {
    return opener.openReadOnly(WALRecoveryMode.PointInTimeRecovery);
  }

  /**
   * Opens RocksDB for writing, and moves the data of its logs into table files. Acknowledged writes
   * then depend only on logs of this instance, whose completeness RocksDB verifies.
   *
   * @param hasLoss whether the deferred batches record a loss; the mark is lowered only after them
   */
  private RocksDbInstance openWritable(boolean hasLoss) {
    RocksDbInstance instance = opener.openWritable();
    boolean isOpen = false;
    try {
      long recovered = instance.sequence();
      for (WriteBatch batch : deferred) {
        instance.write(instance.encode(batch), Durability.SYNC);
      }
      if (hasLoss || instance.isWorthFlushing()) {
        instance.flush();
      }
      LargeWrite.recover(directory, instance);
      Mark mark = AcknowledgedWrites.read(directory);
      long written = mark == null ? 0 : Math.min(mark.written(), recovered);
      closeAcknowledged();
      acknowledged = AcknowledgedWrites.begin(directory, written, bootId);
      deferred.clear();
      backgroundErrors = 0;
      isOpen = true;
      return instance;
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e);
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot open store", directory, e);
    } finally {
      if (!isOpen) {
        instance.close();
      }
    }
  }

  /** Returns the record of acknowledged writes. Call it during a change. */
  AcknowledgedWrites acknowledged() {
    return Objects.requireNonNull(acknowledged);
  }

  @Nullable DefraException writeFailure() {
    return writeFailure;
  }

  /** Runs a read on the current instance, and again if that was replaced meanwhile. */
  @SuppressWarnings("ReferenceEquality")
  <T> T read(Function<RocksDbInstance, T> read) {
    while (true) {
      RocksDbInstance instance = current;
      try {
        return read.apply(instance);
      } catch (DefraException e) {
        if (instance == current) {
          throw e;
        }
      }
    }
  }

  /** Runs a change on the writable instance, or throws why there is none. */
  void change(RocksDbStore.Change change) {
    if (writeFailure != null) {
      recover();
    }
    DefraException reason = writeFailure;
    if (reason != null) {
      throw new DefraException(reason.code(), reason.text(), reason.context(), reason.getCause());
    }
    RocksDbInstance instance = current;
    instance.beginChange();
    try {
      change.run(instance);
    } catch (RocksDBException e) {
      DefraException failure = opener.failures().note(e);
      if (RocksDbErrors.isIoError(e) && !isFinal) {
        writeFailure = failure;
      }
      throw failure;
    } catch (IOException e) {
      throw RocksDbErrors.translate("store failed", directory, e);
    } finally {
      instance.endChange();
    }
  }

  /** Writes a batch with sync, now or before the first write of the next writable instance. */
  synchronized void writeBeforeOthers(WriteBatch batch) {
    try {
      change(instance -> instance.write(instance.encode(batch), Durability.SYNC));
    } catch (DefraException e) {
      if (writeFailure == null) {
        throw e;
      }
      deferred.add(batch);
    }
  }

  /** Looks for background errors, or takes the next steps towards a writable instance. */
  synchronized void recover() {
    if (isFinal) {
      return;
    }
    if (writeFailure == null) {
      findBackgroundError();
    } else if (System.nanoTime() - nextAttemptNanos >= 0) {
      try {
        resume();
      } catch (DefraException e) {
        writeFailure = e;
        nextAttemptNanos = System.nanoTime() + RETRY_PAUSE.toNanos();
      }
    }
  }

  /** Writes once after a flush or compaction has failed, because only a write returns the error. */
  private void findBackgroundError() {
    try {
      long errors = current.backgroundErrors();
      if (errors > backgroundErrors) {
        backgroundErrors = errors;
        change(RocksDbInstance::writeMarker);
      }
    } catch (DefraException e) {
      // The failure is logged and remembered.
    }
  }

  private void resume() {
    if (current.isWritable() && !replaceFailed()) {
      return;
    }
    DefraException shortage = space.shortage(0);
    if (shortage != null) {
      writeFailure = shortage;
    } else if (failed == null || failed.isFreed()) {
      replaceWith(openWritable(false));
      opener.failures().forgetRecent();
      writeFailure = null;
      LOG.info("The store accepts writes again");
    }
  }

  /**
   * Replaces the failed instance with a read-only one, if the files hold exactly the writes that
   * callers were told about. Returns whether it did.
   */
  private boolean replaceFailed() {
    if (!current.stopChanges() || isFinal) {
      return false;
    }
    RocksDbInstance reader = openReadOnly();
    if (reader.sequence() != current.sequence()) {
      reader.close();
      isFinal = true;
      String text = "store failed, and its files differ from its state in memory: restart it";
      writeFailure = new DefraException(ErrorCode.STORAGE_FAILED, text);
      LOG.error("The store cannot recover from a failed write, restart the process");
      return false;
    }
    failed = current;
    replaceWith(reader);
    return true;
  }

  private void replaceWith(RocksDbInstance next) {
    RocksDbInstance previous = current;
    current = next;
    previous.close();
  }

  /** Rejects all further reads and writes. Call it during a change. */
  void stop(DefraException reason) {
    isFinal = true;
    writeFailure = reason;
    current.close();
  }

  /**
   * Closes the store and waits for its readers.
   *
   * @param unlock runs when no writable instance uses the directory any more
   */
  synchronized void close(Runnable unlock) {
    stop(new DefraException(ErrorCode.STORAGE_FAILED, "store is closed"));
    RocksDbInstance last = failed == null || failed.isFreed() ? current : failed;
    last.afterFree(() -> {
      closeAcknowledged();
      unlock.run();
    });
    last.awaitFreed();
    current.awaitFreed();
  }

  private void closeAcknowledged() {
    AcknowledgedWrites file = acknowledged;
    if (file != null) {
      file.close();
    }
  }
}
