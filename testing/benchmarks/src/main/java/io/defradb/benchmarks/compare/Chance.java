package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/**
 * A seeded random number generator that makes the reproducible choices for generating test schemas
 * and requests. Not thread-safe.
 */
final class Chance {
  private final RandomGenerator random;

  Chance(long seed) {
    random = new Random(seed);
  }

  /** Returns a number from 0 to below {@code bound}. */
  int below(int bound) {
    return random.nextInt(bound);
  }

  /** Returns a number in a range; both ends are possible. */
  int between(int least, int most) {
    return least + random.nextInt(most - least + 1);
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns one to {@code most} different choices in random order. */
  <T> List<T> some(List<T> choices, int most) {
    List<T> left = new ArrayList<>(choices);
    List<T> taken = new ArrayList<>();
    for (int n = between(1, Math.min(most, choices.size())); n > 0; n--) {
      taken.add(left.remove(random.nextInt(left.size())));
    }
    return taken;
  }
}
