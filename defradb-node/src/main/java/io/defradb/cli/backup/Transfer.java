package io.defradb.cli.backup;

import io.defradb.cli.command.Call;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Counts the bytes of a long step, prints its progress now and then, and limits its rate. */
final class Transfer implements LongConsumer {
  private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long MEGABYTE = 1_000_000;

  /** Time in which nothing was transferred is made up only to this extent. */
  private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final PrintStream err;
  private final String verb;
  private final int megabytesPerSecond;
  private long bytes;
  private long shownNanos = System.nanoTime();
  private long dueNanos = shownNanos;

  /**
   * Begins a step.
   *
   * @param megabytesPerSecond 0 = no limit
   */
  Transfer(Call call, String verb, int megabytesPerSecond) {
    this.err = call.console().err();
    this.verb = verb;
    this.megabytesPerSecond = megabytesPerSecond;
  }

  @Override
  public void accept(long count) {
    bytes += count;
    long now = System.nanoTime();
    if (now - shownNanos > LINE_NANOS) {
      shownNanos = now;
      err.println(bytes / MEGABYTE + " MB " + verb);
    }
    if (megabytesPerSecond > 0) {
      dueNanos = now + Math.max(dueNanos - now, -CREDIT_NANOS) + count * 1000 / megabytesPerSecond;
      if (dueNanos - now > CREDIT_NANOS / 10) {
        LockSupport.parkNanos(dueNanos - now);
      }
    }
  }
}
