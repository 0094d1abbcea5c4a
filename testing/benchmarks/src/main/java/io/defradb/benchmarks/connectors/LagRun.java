package io.defradb.benchmarks.connectors;

import io.defradb.quickstart.server.QuickstartException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * A benchmark run that measures the latency from a write to the arrival of its change event at a
 * Kafka consumer, at a constant write rate. The first half is warm-up and does not count.
 */
final class LagRun {
  /** Writes the expected number of documents and returns after the last one. */
  interface Writer {
    void write() throws InterruptedException;
  }

  private final Stack stack;
  private final EventsProbe events;
  private final int perSecond;
  private final int count;
  private final Consumer<String> out;

  /** Creates a run. {@code out} receives the output lines. */
  LagRun(Stack stack, EventsProbe events, int perSecond, int count, Consumer<String> out) {
    this.stack = stack;
    this.events = events;
    this.perSecond = perSecond;
    this.count = count;
    this.out = out;
  }

  /** Runs a measurement. {@code what} names the kind of writes. */
  void run(String what, Writer writer) throws InterruptedException {
    CpuMeter cpu = stack.cpu();
    var writing =
        new FutureTask<Void>(() -> {
          writer.write();
          return null;
        });
    new Thread(writing, "paced").start();
    List<EventsProbe.Lag> lags = new ArrayList<>();
    long halfNanos = System.nanoTime();
    while (lags.size() < count) {
      if (lags.size() <= count / 2) {
        halfNanos = System.nanoTime();
      }
      lags.addAll(events.lags());
      if (writing.isDone()) {
        requireWritten(writing);
      }
    }
    List<EventsProbe.Lag> later = lags.subList(count / 2, count);
    double reached = later.size() / ((System.nanoTime() - halfNanos) / 1e9);
    out.accept(
        String.format(
            Locale.ROOT,
            "%s to event at %,.0f of %,d/s: %s; CPU %s",
            what,
            reached,
            perSecond,
            spread(later, EventsProbe.Lag::ofWriting),
            CpuMeter.text(cpu.microsFor(count))));
    if (later.stream().allMatch(lag -> lag.ofCommit() >= 0)) {
      out.accept("  of that, from commit to event: " + spread(later, EventsProbe.Lag::ofCommit));
    }
  }

  private static void requireWritten(FutureTask<Void> writing) throws InterruptedException {
    try {
      writing.get();
    } catch (ExecutionException e) {
      throw new QuickstartException("The documents were not written: " + e.getMessage(), e);
    }
  }

  private static String spread(
      List<EventsProbe.Lag> lags, ToLongFunction<EventsProbe.Lag> ofInterest) {
    long[] micros = lags.stream().mapToLong(ofInterest).sorted().toArray();
    return String.format(
        Locale.ROOT,
        "p50 %.0f ms, p99 %.0f ms, max %.0f ms",
        micros[micros.length / 2] / 1e3,
        micros[micros.length * 99 / 100] / 1e3,
        micros[micros.length - 1] / 1e3);
  }
}
