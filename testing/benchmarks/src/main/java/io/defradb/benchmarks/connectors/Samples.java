package io.defradb.benchmarks.connectors;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records timestamped counts of processed records during a Kafka connector benchmark, and computes
 * the throughput and the CPU time per record from them. CPU time is measured after the fraction
 * {@code WARM} of the goal.
 */
final class Samples {
  private static final double WARM = 0.5;

  private static final Duration BEGINNING = Duration.ofSeconds(30);

  private record Sample(long nanos, long count) {}

  private final List<Sample> samples = new ArrayList<>();
  private final long goal;
  private final Supplier<CpuMeter> meters;
  private @Nullable CpuMeter cpu;
  private long warmFrom;

  Samples(long goal, Supplier<CpuMeter> meters) {
    this.goal = goal;
    this.meters = meters;
    add(0);
  }

  void add(long count) {
    samples.add(new Sample(System.nanoTime(), count));
    if (cpu == null && count >= goal * WARM) {
      cpu = meters.get();
      warmFrom = count;
    }
  }

  long last() {
    return samples.getLast().count();
  }

  boolean isComplete() {
    return last() >= goal;
  }

  /**
   * Returns the rate per second from the first growth to the end, which includes the warm-up of the
   * servers.
   */
  double rate() {
    return rate(0);
  }

  /**
   * Returns the rate per second after the warm-up. If a few records arrived at once, it is the
   * total rate.
   */
  double warmRate() {
    return warmFrom == last() ? rate() : rate(warmFrom - 1);
  }

  /** Returns the rate of the first 30 seconds; empty unless the run took longer. */
  OptionalDouble earlyRate() {
    Sample first = samples.stream().filter(it -> it.count() == 0).reduce((a, b) -> b).orElseThrow();
    return samples.stream()
        .filter(it -> it.nanos() - first.nanos() >= BEGINNING.toNanos())
        .mapToDouble(it -> it.count() / ((it.nanos() - first.nanos()) / 1e9))
        .findFirst();
  }

  /** Returns the CPU time per record after the warm-up, in microseconds by process. */
  Map<String, Double> warmMicros() {
    CpuMeter meter = cpu;
    return meter == null ? Map.of() : meter.microsFor(Math.max(1, last() - warmFrom));
  }

  private double rate(long above) {
    Sample first = samples.getFirst();
    for (Sample sample : samples) {
      if (sample.count() > above) {
        first = above == 0 ? first : sample;
        break;
      }
      first = sample;
    }
    Sample end = samples.getLast();
    return (end.count() - first.count()) / ((end.nanos() - first.nanos()) / 1e9);
  }
}
