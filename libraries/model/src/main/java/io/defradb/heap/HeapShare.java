package io.defradb.heap;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Accounts for the heap memory that one request reserves from the node-wide {@link HeapBudget} for
 * its body, its working memory and its response. It is taken in portions; a small request takes
 * none. For one thread at a time.
 */
public final class HeapShare {
  /** Bytes that each request may use without counting. */
  public static final int FREE_BYTES = 16 * 1024;

  private static final int PORTION = 64 * 1024;

  private final HeapBudget budget;
  private long body;
  private long expected;
  private long used;
  private long kept;
  private long answer;
  private long taken;
  private boolean isAtWork;
  private long atWork;

  public HeapShare(HeapBudget budget) {
    this.budget = budget;
  }

  /**
   * Sets the size of the body. Returns false, and changes nothing, if there is not enough memory.
   */
  public boolean holdBody(long bytes) {
    long before = body;
    body = bytes;
    if (!count()) {
      body = before;
      return false;
    }
    return true;
  }

  /** Reserves bytes for the work. Returns false if there is not enough memory. */
  boolean expect(long bytes) {
    expected = bytes;
    long more = portions(held()) - taken;
    if (more > 0 && !budget.tryBegin(more)) {
      expected = 0;
      return false;
    }
    taken += Math.max(0, more);
    isAtWork = true;
    countWork();
    return true;
  }

  /** Releases the working memory of the previous run before a new one begins. */
  public void resetUse() {
    used = 0;
  }

  /**
   * Adds to the working memory; negative to release it.
   *
   * @throws DefraException BUSY if other requests use the remaining memory
   */
  public void use(long bytes) {
    used += bytes;
    if (bytes > 0) {
      require();
    }
  }

  /**
   * Adds to the working memory that the request keeps while it runs several times, so that {@link
   * #resetUse} does not release it; negative to release it.
   *
   * @throws DefraException BUSY if other requests use the remaining memory
   */
  public void keep(long bytes) {
    kept += bytes;
    if (bytes > 0) {
      require();
    }
  }

  /**
   * Sets the current size of the response.
   *
   * @throws DefraException BUSY if other requests use the remaining memory
   */
  public void growAnswer(long bytes) {
    answer = bytes;
    require();
  }

  private void require() {
    isAtWork = true;
    if (held() > taken && !count()) {
      throw new DefraException(
          ErrorCode.BUSY, "the node is busy: other requests hold its memory, try again");
    }
  }

  /**
   * Ends the work and releases everything except the response. The response exists already, so it
   * is counted even if this exceeds the limit.
   */
  public void keepAnswer(long bytes) {
    body = 0;
    expected = 0;
    used = 0;
    kept = 0;
    answer = bytes;
    isAtWork = false;
    if (!count()) {
      long rest = bytes - taken;
      taken += rest;
      budget.take(rest);
      countWork();
    }
  }

  /** Ends the work and releases everything except the body. */
  public void endWork() {
    expected = 0;
    used = 0;
    kept = 0;
    answer = 0;
    isAtWork = false;
    count();
  }

  /** Releases everything. Idempotent. */
  public void release() {
    keepAnswer(0);
  }

  long taken() {
    return taken;
  }

  private long held() {
    return body + Math.max(expected, used + kept + answer);
  }

  private static long portions(long bytes) {
    return bytes <= FREE_BYTES ? 0 : Math.ceilDiv(bytes, PORTION) * PORTION;
  }

  private boolean count() {
    long wanted = portions(held());
    if (wanted > taken && !budget.tryTake(wanted - taken)) {
      return false;
    }
    long spare = taken - wanted;
    taken = wanted;
    countWork(); // before others check whether they may begin
    if (spare > 0) {
      budget.release(spare);
    }
    return true;
  }

  private void countWork() {
    long before = atWork;
    atWork = isAtWork ? taken : 0;
    if (atWork != before) {
      budget.changeWork(atWork - before);
    }
  }
}
