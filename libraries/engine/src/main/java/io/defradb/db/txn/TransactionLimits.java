package io.defradb.db.txn;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.HeapLimits;

/**
 * The size limits of one database transaction: maximum memory, threshold for spilling to disk, and
 * maximum number of document changes. With a store on disk, writes and commits are spilled to disk
 * when they exceed the memory limit; otherwise larger transactions are rejected.
 *
 * @param bytesMax maximum memory of its writes and commits, approximately, in bytes
 * @param spillFrom size in bytes from which they are spilled if there is a disk
 * @param changesMax maximum number of commits if there is a disk
 */
public record TransactionLimits(long bytesMax, long spillFrom, long changesMax) {
  private static final int NOTICEABLE_SHARE = 256;

  /** The minimum memory of a commit: a block and the document's record. */
  private static final long COMMIT_BYTES_MIN = 1024;

  static TransactionLimits of(HeapLimits heap) {
    return new TransactionLimits(
        heap.transactionBytesMax(), heap.transactionBytesInMemory(), heap.transactionChangesMax());
  }

  /** Returns whether a transaction of this size counts towards the memory shared by all. */
  boolean isNoticeable(long bytes) {
    return bytes > spillFrom / NOTICEABLE_SHARE;
  }

  /**
   * Returns whether a transaction with {@code bytes} must spill because all transactions together
   * use too much memory.
   */
  boolean isCrowded(long bytes, long allBytes) {
    return isNoticeable(bytes) && allBytes > 2 * spillFrom;
  }

  void requireBytes(long bytes) {
    if (bytes > bytesMax) {
      throw tooLarge("MaxBytes", bytesMax);
    }
  }

  /** Throws TOO_LARGE if a transaction cannot have that many changes. */
  void requireChanges(long changes, boolean hasScratch) {
    long most = hasScratch ? changesMax : bytesMax / COMMIT_BYTES_MIN;
    if (changes > most) {
      throw tooLarge("MaxChanges", most);
    }
  }

  private static DefraException tooLarge(String bound, long most) {
    return new DefraException(ErrorCode.TOO_LARGE, "a transaction is too large", bound, most);
  }
}
