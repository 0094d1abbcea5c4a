package io.defradb.replication.protocol.push;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory that concurrent downloads of commit histories from peers use for blocks
 * not yet stored and for sets of visited CIDs. Above the limits, a fetch stores its blocks and
 * examines no further ones. Thread-safe.
 */
final class FetchMemoryBudget {
  private static final long BYTES_MAX = 32L << 20;

  /** Guaranteed share of a fetch. */
  private static final int FAIR_BYTES = 64 << 10;

  private static final int FAIR_CIDS = 1_000;

  private final int cidsMax;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger cids = new AtomicInteger();

  /** Creates a budget. {@code cidsMax} limits the CIDs examined by all fetches together. */
  FetchMemoryBudget(int cidsMax) {
    this.cidsMax = cidsMax;
  }

  /** Returns the error for a fetch that must not examine more blocks. A retry may succeed. */
  static DefraException tooManyBlocks() {
    return new DefraException(ErrorCode.BUSY, "too many blocks are being fetched");
  }

  void addBytes(long more) {
    bytes.addAndGet(more);
  }

  /** Returns whether a fetch that holds {@code own} bytes must store them now. */
  boolean isFull(long own) {
    return own > FAIR_BYTES && bytes.get() > BYTES_MAX;
  }

  /**
   * Returns whether a fetch that has examined {@code own} CIDs may examine another one, and counts
   * it if so.
   */
  boolean addCid(int own) {
    if (cids.incrementAndGet() <= cidsMax || own < FAIR_CIDS) {
      return true;
    }
    cids.decrementAndGet();
    return false;
  }

  void release(long releasedBytes, int releasedCids) {
    bytes.addAndGet(-releasedBytes);
    cids.addAndGet(-releasedCids);
  }
}
