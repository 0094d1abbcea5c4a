package io.defradb.heap;

/**
 * The size limits for a node's request bodies, queries, responses and transactions, derived from
 * the JVM's maximum heap size.
 *
 * @param heapBytes maximum size of the heap
 * @param requestBytes memory of all requests together
 * @param bodyBytesMax size of one request body
 * @param valueBytesMax size of one text value
 * @param queryBytesMax memory in which one query sorts, groups and joins
 * @param answerBytesMax size of the JSON that one query returns
 * @param transactionBytesInMemory memory of one transaction before its writes are spilled to disk
 * @param transactionBytesMax memory of one transaction if there is no disk
 * @param transactionChangesMax number of commits in one transaction if there is a disk
 */
public record HeapLimits(
    long heapBytes,
    long requestBytes,
    int bodyBytesMax,
    long valueBytesMax,
    long queryBytesMax,
    long answerBytesMax,
    long transactionBytesInMemory,
    long transactionBytesMax,
    long transactionChangesMax) {
  private static final long MIB = 1 << 20;

  /** Minimum memory for everything except requests: caches, peers, threads. */
  private static final long OWN_BYTES_MIN = 56 * MIB;

  private static final int OWN_SHARE = 8;

  /** Fraction for one request. With the default heap of 512 MB, this is 128 MiB for each limit. */
  private static final int ONE_REQUEST_SHARE = 4;

  private static final long STEP = 8 * MIB;
  private static final long ONE_REQUEST_BYTES_MAX = 1024 * MIB;

  /** Maximum size of a commit, independent of the heap. */
  private static final long COMMIT_BYTES_MAX = 64 * MIB;

  /**
   * Memory that a commit on disk still needs: for its DocID, and for the keys that it read and
   * wrote.
   */
  private static final int SPILLED_COMMIT_BYTES = 256;

  public static HeapLimits of(long heapBytes) {
    long requests = heapBytes - Math.max(OWN_BYTES_MIN, heapBytes / OWN_SHARE);
    requests = Math.max(requests, heapBytes / 3);
    long steps = Math.ceilDiv(heapBytes / ONE_REQUEST_SHARE, STEP);
    long one = Math.min(ONE_REQUEST_BYTES_MAX, steps * STEP);
    long value = Math.min(COMMIT_BYTES_MAX, requests / BodyWeight.LONGEST_TEXT_FACTOR);
    return new HeapLimits(
        heapBytes,
        requests,
        (int) one,
        value,
        one,
        one,
        Math.min(64 * MIB, heapBytes / 8),
        Math.min(256 * MIB, heapBytes / 3),
        heapBytes / SPILLED_COMMIT_BYTES);
  }

  public static HeapLimits ofProcess() {
    return of(Runtime.getRuntime().maxMemory());
  }
}
