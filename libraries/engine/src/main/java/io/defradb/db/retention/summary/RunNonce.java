package io.defradb.db.retention.summary;

import java.util.OptionalLong;

/**
 * The nonce of an increment that names the run of its writer: one process with one open store. A
 * restore or a power cut ends a run, and so does the loss of a collection's documents. So each
 * increment of a run follows the run's earlier increments of that counter. To all other readers it
 * is a random number.
 *
 * <pre>
 * 0 | mark, 11 bits | run, 36 bits | random, 16 bits
 * </pre>
 */
public final class RunNonce {
  /**
   * The increments up to this height name no run. Several nodes write some of them alike, and a
   * node that has forgotten a document begins its counters again.
   */
  public static final int FIRST_HEIGHTS = 2;

  private static final long MARK = 0x6b5;
  private static final int RUN_BITS = 36;
  private static final int RANDOM_BITS = 16;
  private static final long RUN_MASK = ((1L << RUN_BITS) - 1) << RANDOM_BITS;

  private RunNonce() {}

  /** Returns a nonce. {@code run} and {@code random} are random numbers. */
  public static long of(long run, long random) {
    return MARK << (RUN_BITS + RANDOM_BITS)
        | (run & RUN_MASK)
        | (random & ((1 << RANDOM_BITS) - 1));
  }

  /** Returns the run that a nonce names; empty if it names none. */
  static OptionalLong run(long nonce) {
    return nonce >>> (RUN_BITS + RANDOM_BITS) == MARK
        ? OptionalLong.of((nonce & RUN_MASK) >>> RANDOM_BITS)
        : OptionalLong.empty();
  }
}
