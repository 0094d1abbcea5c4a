package io.defradb.retry;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The delays between failed attempts. {@link #delay} shortens each at random, so that nodes that
 * fail at the same moment do not retry at the same moment. {@link #step} does not.
 *
 * @param steps the longest delay after the first, second and further failures; the last one repeats
 * @param jitter the largest fraction by which a delay is shortened
 */
public record Backoff(List<Duration> steps, double jitter) {
  /** The backoff of work that fails only while the local store or the workers are unavailable. */
  public static final Backoff LOCAL = doubling(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /** The backoff of a link to a peer, which a user may be waiting for. */
  public static final Backoff LINK = doubling(Duration.ofMillis(250), Duration.ofSeconds(30));

  /** No delay between attempts. */
  public static final Backoff NONE = of(Duration.ZERO);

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
    return min.isZero() ? NONE : growing(failure -> min.multipliedBy(1L << (failure - 1)), max);
  }

  /**
   * Returns a backoff like {@link #of} with a step for the first, second and each further failure,
   * until one reaches {@code max}.
   */
  public static Backoff growing(IntFunction<Duration> stepOfFailure, Duration max) {
    List<Duration> steps = new ArrayList<>();
    for (Duration step = stepOfFailure.apply(1);
        step.compareTo(max) < 0;
        step = stepOfFailure.apply(steps.size() + 1)) {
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

  /** Returns the delay like {@link #delay}, but without jitter. */
  public Duration step(long earlierFailures) {
    return steps.get((int) Math.min(earlierFailures, steps.size() - 1));
  }

  /**
   * Runs {@code work}, and runs it again after a delay if its transaction conflicts with another.
   *
   * @param retriesMax attempts after the first one
   * @throws DefraException TXN_CONFLICT if the last attempt conflicted, too
   */
  public <T extends @Nullable Object> T retryConflicts(int retriesMax, Supplier<T> work) {
    for (int retry = 0; ; retry++) {
      try {
        return work.get();
      } catch (DefraException e) {
        if (e.code() != ErrorCode.TXN_CONFLICT || retry >= retriesMax) {
          throw e;
        }
        LockSupport.parkNanos(delay(retry, ThreadLocalRandom.current()).toNanos());
      }
    }
  }
}
