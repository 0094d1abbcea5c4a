package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.storage.rocksdb.AcknowledgedWrites.Mark;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;

/**
 * Checks that a store has all acknowledged writes, before anything in its directory is changed.
 * RocksDB alone would silently drop everything after the first damage in its write-ahead log.
 *
 * @param reader the store, opened for reading, with the writes before any damage
 * @param hasLoss whether the store continues although synced writes are or may be missing
 * @param hasUnsyncedLoss whether the log ends early, but after its last sync
 */
record LogCheck(RocksDbInstance reader, boolean hasLoss, boolean hasUnsyncedLoss) {
  private static final Logger LOG = Loggers.get("db");

  /**
   * Reads the log of an existing store.
   *
   * @throws DefraException CORRUPT if acknowledged writes are missing and the policy does not
   *     accept that
   */
  static LogCheck run(
      Path directory, RocksDbOpener opener, @Nullable Mark mark, LossPolicy policy) {
    RocksDbInstance reader;
    String damage = null;
    try {
      reader = opener.openReadOnly(WALRecoveryMode.TolerateCorruptedTailRecords);
    } catch (DefraException e) {
      if (e.code() != ErrorCode.CORRUPT) {
        throw e;
      }
      damage = String.valueOf(e.context().get("Detail"));
      reader = opener.openReadOnly(WALRecoveryMode.PointInTimeRecovery);
    }
    String detail = damage == null ? "a file *.log is truncated or missing" : damage;
    boolean isSameBoot = mark != null && mark.isOf(policy.bootId());
    // A disk can lose its power while the machine runs. That shortens a log, and does no more.
    boolean isOnlyShortened = damage == null && StoreFolder.hasLog(directory);
    boolean isLost =
        mark == null
            ? damage != null
            : reader.sequence()
                < (isOnlyShortened ? mark.synced() : mark.required(policy.bootId()));
    if (isLost && !policy.isAccepted()) {
      reader.close();
      throw lost(directory, detail);
    }
    // After a power failure, the mark can be older than the last synced write.
    boolean mayBeLost = damage != null && !isSameBoot;
    boolean isShort = mark != null && reader.sequence() < mark.written();
    if (isLost) {
      warn("Accepting the loss of acknowledged writes; the change feed gets a new ID", detail);
    } else if (mayBeLost) {
      warn(
          "Dropping the damaged end of the write-ahead log; the change feed gets a new ID", detail);
    } else if (isShort) {
      warn("The last writes were lost before their sync, as in a power failure", detail);
    }
    return new LogCheck(reader, isLost || mayBeLost, isShort && !isLost && !mayBeLost);
  }

  private static DefraException lost(Path directory, String detail) {
    return new DefraException(
        ErrorCode.CORRUPT,
        "store is corrupt: its write-ahead log is damaged, and acknowledged writes are missing."
            + " Nothing was changed. Restore a backup, or continue without these writes by"
            + " `defradb renew-feed --accept-loss` (in an embedded database: acceptLostWrites)",
        "Directory",
        directory,
        "Detail",
        detail);
  }

  private static void warn(String event, String detail) {
    LOG.atWarn().addKeyValue("Detail", detail).log(event);
  }
}
