package io.defradb.heap;

/**
 * The limits of the memory in which a node fetches, merges and serves the commits of peers. Larger
 * histories are staged in the store, and merged in several transactions.
 *
 * @param spareBytes the part of the heap that an idle node does not need
 * @param cores the processors of the machine
 */
public record PeerMemory(long spareBytes, int cores) {
  /** The approximate memory of a tracked block without its bytes: its CID, in a few collections. */
  public static final int BLOCK_BYTES = 400;

  private static final int MIB = 1 << 20;
  private static final int SHARE_BYTES_MAX = 32 * MIB;
  private static final int THREADS_MIN = 2;

  public static PeerMemory ofProcess() {
    return new PeerMemory(
        HeapLimits.ofProcess().requestBytes(), Runtime.getRuntime().availableProcessors());
  }

  /** Returns how many threads may do one kind of work, because each holds copies of a block. */
  public int threadsMax() {
    return (int) Math.max(THREADS_MIN, spareBytes / SHARE_BYTES_MAX);
  }

  /** Returns the memory of the commits that one transaction applies, unless it is only one. */
  public long stepBytes() {
    int threads = Math.max(THREADS_MIN, Math.min(cores, threadsMax()));
    return Math.min(SHARE_BYTES_MAX, spareBytes / 8 / threads);
  }

  /** Returns the limit of one kind of buffer, for all peers together. */
  public int bufferBytes() {
    return (int) Math.min(SHARE_BYTES_MAX, spareBytes / 8);
  }

  /** Returns how many blocks the traversals of one kind may track in memory. */
  public int trackedBlocks() {
    return (int) (Math.min(4L * SHARE_BYTES_MAX, spareBytes / 4) / BLOCK_BYTES);
  }
}
