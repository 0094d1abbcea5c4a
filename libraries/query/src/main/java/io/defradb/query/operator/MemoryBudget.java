package io.defradb.query.operator;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.HeapShare;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the approximate memory that one query holds for sorts, groups and joins, and fails the
 * query when it exceeds its limit. Not thread-safe.
 */
public final class MemoryBudget {
  /** Approximate size of a key in a hash table or of a DocID in a list. */
  public static final long KEY_BYTES = 128;

  private static final long DOCUMENT_BYTES = 1024;

  private final long bytesMax;
  private final @Nullable HeapShare request;
  private final boolean isKept;
  private long taken;

  /**
   * Creates a budget.
   *
   * @param request the request's share of the memory of all requests; null if that is unlimited
   * @param isKept whether the memory stays in use while the request runs further plans; otherwise
   *     the previous run must have ended
   */
  MemoryBudget(long bytesMax, @Nullable HeapShare request, boolean isKept) {
    this.bytesMax = bytesMax;
    this.request = request;
    this.isKept = isKept;
    if (request != null && !isKept) {
      request.resetUse();
    }
  }

  /**
   * Reserves memory. Throws TOO_LARGE if the request exceeds its limit, and BUSY if other requests
   * use the remaining shared memory.
   */
  public void take(long bytes) {
    taken += bytes;
    if (taken > bytesMax) {
      throw new DefraException(
              ErrorCode.TOO_LARGE,
              "request exceeds its memory limit for sorting, grouping and joining",
              "MaxBytes",
              bytesMax)
          .with("Remedy", "select fewer rows or groups, or raise the heap (DEFRADB_HEAP)");
    }
    count(bytes);
  }

  /** Returns about how many further documents a sort could hold. */
  long documentsLeft() {
    return (bytesMax - taken) / DOCUMENT_BYTES;
  }

  /** Returns whether so little is in use that an operator may cache rows. */
  boolean hasRoom() {
    return taken < bytesMax / 8;
  }

  void giveBack(long bytes) {
    taken -= bytes;
    count(-bytes);
  }

  /** Releases everything. */
  public void clear() {
    giveBack(taken);
  }

  private void count(long bytes) {
    if (request == null) {
      return;
    }
    if (isKept) {
      request.keep(bytes);
    } else {
      request.use(bytes);
    }
  }
}
