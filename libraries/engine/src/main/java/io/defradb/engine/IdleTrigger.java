package io.defradb.engine;

import java.util.function.LongSupplier;

/**
 * Detects that the database has become idle after a burst of commits, and then runs a maintenance
 * task once, such as flushing the key-value store. One thread must call it at regular intervals.
 */
final class IdleTrigger implements Runnable {
  /** The number of commits below which no table file is worth writing. */
  static final long COMMITS_MIN = 1_000;

  private final LongSupplier lastSeq;
  private final Runnable tidying;
  private long seen;
  private long tidied;

  /** Creates a trigger that ignores existing commits. */
  IdleTrigger(LongSupplier lastSeq, Runnable tidying) {
    this.lastSeq = lastSeq;
    this.tidying = tidying;
    this.seen = lastSeq.getAsLong();
    this.tidied = seen;
  }

  @Override
  public void run() {
    long now = lastSeq.getAsLong();
    if (now == seen && now - tidied >= COMMITS_MIN) {
      tidied = now;
      tidying.run();
    }
    seen = now;
  }
}
