package io.defradb.simulation.world;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The random choices of one feature. */
public final class Dice {
  private final Random random;

  /** Creates a sequence that is independent of those with other names. */
  public Dice(long seed, String name) {
    random = new Random(new SplittableRandom(seed * 31 + name.hashCode()).nextLong());
  }

  /** Returns a number from 0 to {@code bound - 1}. */
  public int below(int bound) {
    return random.nextInt(bound);
  }

  public boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  public Duration upToSeconds(int seconds) {
    return Duration.ofMillis(below(1_000 * seconds));
  }

  public <T> T of(List<T> items) {
    return items.get(below(items.size()));
  }

  /** Returns one of the items; empty if there is none. */
  public <T> Optional<T> any(Stream<T> items) {
    List<T> all = items.toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(of(all));
  }
}
