package io.defradb.query.operator;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.heap.HeapShare;

/**
 * The limits on a query's working memory and response size, together with the heap budget that all
 * queries share. A request that exceeds its own limit fails with TOO_LARGE; one that finds the
 * shared memory exhausted fails with BUSY.
 *
 * @param bytesHeldMax approximate bytes that sorts, groups, joins and pending changes may hold
 *     together at any time
 * @param answerBytesMax maximum size of the JSON response in bytes
 * @param shared the memory shared by all requests
 */
public record QueryLimits(long bytesHeldMax, long answerBytesMax, HeapBudget shared) {
  private static final long MEBIBYTE = 1L << 20;

  /** Enough to sort about 200,000 documents with five fields. */
  public static final QueryLimits DEFAULT = new QueryLimits(128 * MEBIBYTE, 128 * MEBIBYTE);

  /** Creates limits without a bound on the memory of all requests together. */
  public QueryLimits(long bytesHeldMax, long answerBytesMax) {
    this(bytesHeldMax, answerBytesMax, new HeapBudget(Long.MAX_VALUE));
  }

  /** Derives the limits from the heap size. */
  public static QueryLimits of(HeapLimits heap, HeapBudget shared) {
    return new QueryLimits(heap.queryBytesMax(), heap.answerBytesMax(), shared);
  }

  /** Creates the memory budget of one plan execution. */
  MemoryBudget newBudget() {
    return new MemoryBudget(bytesHeldMax, shared.running(), false);
  }

  /** Creates a budget for memory that a request keeps while it runs several plans. */
  public MemoryBudget newKeptBudget() {
    return new MemoryBudget(bytesHeldMax, shared.running(), true);
  }

  /** Throws TOO_LARGE if a response of {@code bytes} exceeds the limit. */
  public void checkResponseSize(long bytes) {
    if (bytes > answerBytesMax) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "response is too large: select less, or use limit and offset",
          "MaxBytes",
          answerBytesMax);
    }
    HeapShare share = shared.running();
    if (share != null) {
      share.growAnswer(bytes);
    }
  }
}
