package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Translates RocksDB exceptions into {@code DefraException}s with error codes such as disk full,
 * corrupt or locked.
 */
final class RocksDbErrors {
  static final String FULL = "no space left on device";

  private RocksDbErrors() {}

  static DefraException translate(RocksDBException failure) {
    String detail = String.valueOf(failure.getMessage());
    Status status = failure.getStatus();
    if (isFull(status, detail)) {
      return new DefraException(ErrorCode.STORAGE_FULL, FULL, failure);
    }
    if (status != null && status.getCode() == Status.Code.Corruption) {
      return new DefraException(
          ErrorCode.CORRUPT, "store is corrupt", Map.of("Detail", detail), failure);
    }
    return new DefraException(
        ErrorCode.STORAGE_FAILED, "store failed", Map.of("Detail", detail), failure);
  }

  /** Converts an error that occurred while opening the store in {@code directory}. */
  static DefraException translateOpening(RocksDBException failure, String directory) {
    String detail = String.valueOf(failure.getMessage());
    if (detail.contains("While lock file") || detail.contains("lock hold by current process")) {
      return locked(directory, failure);
    }
    if (detail.contains("CURRENT") || detail.contains("MANIFEST")) {
      return new DefraException(
          ErrorCode.CORRUPT, "store is corrupt", Map.of("Detail", detail), failure);
    }
    return translate(failure);
  }

  /**
   * Creates the error for a locked directory. Scripts search for this text, so it keeps the name of
   * another store.
   */
  static DefraException locked(String directory, @Nullable RocksDBException cause) {
    return new DefraException(
        ErrorCode.STORAGE_LOCKED,
        "Cannot acquire directory lock on \""
            + directory
            + "\".  Another process is using this Badger database. err: resource temporarily"
            + " unavailable",
        cause);
  }

  /**
   * Returns whether the write only has to wait: it can succeed as soon as a memtable is flushed.
   */
  static boolean isStall(RocksDBException failure) {
    Status status = failure.getStatus();
    return status != null
        && status.getCode() == Status.Code.Incomplete
        && "Write stall".equals(status.getState());
  }

  private static boolean isFull(Status status, String detail) {
    return status != null && status.getSubCode() == Status.SubCode.NoSpace
        || detail.contains("No space left on device");
  }
}
