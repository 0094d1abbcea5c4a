package io.defradb.replication.protocol.push;

import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of all fetches of commit histories together. A block is first requested, then
 * waits for a worker, and is then held until it is stored or merged. Each of these phases has its
 * own limit, so a slow peer cannot take the memory that others need to continue. Thread-safe.
 */
final class FetchMemoryBudget {
  /** The fraction of the held bytes that each fetch may have in any case. */
  private static final int FAIR_SHARE = 512;

  private static final int CIDS_MIN = 64;

  private final long bytesMax;
  private final int cidsMax;
  private final AtomicLong requested = new AtomicLong();
  private final AtomicLong arrived = new AtomicLong();
  private final AtomicLong held = new AtomicLong();
  private final AtomicInteger fetches = new AtomicInteger();

  FetchMemoryBudget(PeerMemory memory) {
    this.bytesMax = memory.bufferBytes();
    this.cidsMax = memory.trackedBlocks();
  }

  /** Returns the memory of a received block. */
  static long weight(Bytes block) {
    return block.length() + (long) PeerMemory.BLOCK_BYTES;
  }

  /** Counts a fetch that begins (1) or ends (-1). */
  void addFetches(int change) {
    fetches.addAndGet(change);
  }

  /** Returns how many CIDs one fetch may have in each of its collections. */
  int cidsPerFetch() {
    return Math.max(CIDS_MIN, cidsMax / Math.max(1, fetches.get()));
  }

  /** Reserves the expected size of a block. The only request of a fetch always gets it. */
  boolean tryRequest(long bytes, boolean isOnly) {
    if (requested.addAndGet(bytes) <= bytesMax || isOnly) {
      return true;
    }
    requested.addAndGet(-bytes);
    return false;
  }

  void endRequest(long bytes) {
    requested.addAndGet(-bytes);
  }

  /**
   * Counts received blocks until a worker has processed them. Returns false if the workers are too
   * far behind. The caller then discards the blocks, and requests them again later.
   */
  boolean tryArrive(long bytes) {
    long before = arrived.getAndAdd(bytes);
    if (before == 0 || before + bytes <= 2 * bytesMax) {
      return true;
    }
    arrived.addAndGet(-bytes);
    return false;
  }

  void endArrival(long bytes) {
    arrived.addAndGet(-bytes);
  }

  /** Counts blocks that a fetch holds; negative to release them. */
  void hold(long bytes) {
    held.addAndGet(bytes);
  }

  /** Returns whether a fetch that holds {@code own} bytes must store them now. */
  boolean isFull(long own) {
    return own > bytesMax / 2 || (own > bytesMax / FAIR_SHARE && held.get() > bytesMax);
  }
}
