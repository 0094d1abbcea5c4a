package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Translates RocksDB exceptions into {@code DefraException}s with error codes such as disk full,
 * corrupt or locked.
 */
final class RocksDbErrors {
  /** Reasons for which an intact file cannot be used. RocksDB calls some of them corruption. */
  private static final List<String> INACCESSIBLE =
      List.of(
          "Permission denied",
          "Operation not permitted",
          "Too many open files",
          "Read-only file system");

  private RocksDbErrors() {}

  static DefraException translate(RocksDBException failure) {
    String detail = String.valueOf(failure.getMessage());
    Status status = failure.getStatus();
    if (status != null && status.getSubCode() == Status.SubCode.NoSpace || isFull(detail)) {
      return new DefraException(ErrorCode.STORAGE_FULL, KeyValueStore.FULL_DISK, failure);
    }
    if (hasCode(failure, Status.Code.Corruption)
        && INACCESSIBLE.stream().noneMatch(detail::contains)) {
      return corrupt(detail, failure);
    }
    return new DefraException(
        ErrorCode.STORAGE_FAILED, "store failed", Map.of("Detail", detail), failure);
  }

  /** Converts the failure of a file operation in the store's directory. */
  static DefraException translate(String text, Path directory, IOException failure) {
    return isFull(String.valueOf(failure.getMessage()))
        ? new DefraException(ErrorCode.STORAGE_FULL, KeyValueStore.FULL_DISK, failure)
        : new DefraException(
            ErrorCode.STORAGE_FAILED, text, "Directory", directory, "Cause", failure);
  }

  /** Converts an error that occurred while opening the store in {@code directory}. */
  static DefraException translateOpening(RocksDBException failure, String directory) {
    String detail = String.valueOf(failure.getMessage());
    if (detail.contains("While lock file") || detail.contains("lock hold by current process")) {
      return locked(directory, failure);
    }
    if (detail.contains("MANIFEST") && detail.contains("No such file")) {
      return corrupt(detail, failure);
    }
    return translate(failure);
  }

  private static DefraException corrupt(String detail, RocksDBException failure) {
    return new DefraException(
        ErrorCode.CORRUPT, "store is corrupt", Map.of("Detail", detail), failure);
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

  static DefraException lockedByThisProcess(String directory) {
    return new DefraException(
        ErrorCode.STORAGE_LOCKED,
        "Cannot acquire directory lock on \""
            + directory
            + "\": this process has the folder open already. Share that database, or close it"
            + " first");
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

  /**
   * Returns whether RocksDB met a file error, after which it rejects writes until it is reopened.
   */
  static boolean isIoError(RocksDBException failure) {
    return hasCode(failure, Status.Code.IOError);
  }

  private static boolean hasCode(RocksDBException failure, Status.Code code) {
    Status status = failure.getStatus();
    return status != null && status.getCode() == code;
  }

  private static boolean isFull(String detail) {
    return detail.contains("No space left on device") || detail.contains("quota exceeded");
  }
}
