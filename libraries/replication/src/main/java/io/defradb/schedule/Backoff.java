package io.defradb.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The delays between failed attempts. Each is shortened at random, so that nodes that fail at the
 * same moment do not retry at the same moment.
 *
 * @param steps the longest delay after the first, second and further failures; the last one repeats
 * @param jitter the largest fraction by which a delay is shortened
 */
public record Backoff(List<Duration> steps, double jitter) {
  /** The backoff of work that fails only while the local store or the workers are unavailable. */
  public static final Backoff LOCAL = doubling(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /** The backoff of a link to a peer, which a user may be waiting for. */
  public static final Backoff LINK = doubling(Duration.ofMillis(250), Duration.ofSeconds(30));

  public Backoff {
    steps = List.copyOf(steps);
    if (steps.isEmpty() || jitter < 0 || jitter > 1) {
      throw new IllegalArgumentException("a backoff needs a step, and a jitter from 0 to 1");
    }
  }

  /** Returns a backoff that shortens these steps by up to a half. */
  public static Backoff of(Duration... steps) {
    return new Backoff(List.of(steps), 0.5);
  }

  /** Returns a backoff that shortens these steps by up to a tenth, for times that users rely on. */
  public static Backoff intervals(List<Duration> steps) {
    return new Backoff(steps, 0.1);
  }

  /** Returns a backoff like {@link #of} whose steps double. */
  public static Backoff doubling(Duration min, Duration max) {
    List<Duration> steps = new ArrayList<>();
    for (Duration step = min; step.compareTo(max) < 0; step = step.multipliedBy(2)) {
      steps.add(step);
    }
    steps.add(max);
    return of(steps.toArray(Duration[]::new));
  }

  /** Returns this backoff with no step longer than the corresponding step of {@code limit}. */
  public Backoff atMost(Backoff limit) {
    List<Duration> shorter = new ArrayList<>();
    for (int i = 0; i < Math.max(steps.size(), limit.steps.size()); i++) {
      shorter.add(step(i).compareTo(limit.step(i)) < 0 ? step(i) : limit.step(i));
    }
    return new Backoff(shorter, jitter);
  }

  /** Returns the delay after a failure that follows {@code earlierFailures} others in a row. */
  public Duration delay(int earlierFailures, RandomGenerator random) {
    Duration step = step(earlierFailures);
    return step.minusNanos((long) (step.toNanos() * jitter * random.nextDouble()));
  }

  private Duration step(int index) {
    return steps.get(Math.min(index, steps.size() - 1));
  }
}
