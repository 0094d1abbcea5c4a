package io.defradb.testing;

import java.util.Properties;
import java.util.stream.IntStream;

/**
 * The consecutive seeds of a randomized test. System properties replace the test's defaults:
 *
 * <ul>
 *   <li>{@code seeds.offset} is added to the default first seed of every test;
 *   <li>{@code NAME.from} is the first seed, and {@code NAME.seeds} the number of seeds;
 *   <li>{@code NAME.seed} is the only seed.
 * </ul>
 *
 * <p>Parameterized tests use {@link Seeds}. A test that calls this class needs the tag {@code
 * seeded}.
 */
public record SeedRange(int first, int count) {
  public SeedRange {
    if (count < 1) {
      throw new IllegalArgumentException("a test needs at least one seed: " + count);
    }
  }

  /** Returns the given default seeds, or those that the system properties select. */
  public static SeedRange of(String name, int first, int count) {
    return new SeedRange(first, count).selectedBy(System.getProperties(), name);
  }

  SeedRange selectedBy(Properties properties, String name) {
    String only = properties.getProperty(name + ".seed");
    if (only != null) {
      return new SeedRange(Integer.parseInt(only), 1);
    }
    int shifted = Math.addExact(first, number(properties, "seeds.offset", 0));
    return new SeedRange(
        number(properties, name + ".from", shifted), number(properties, name + ".seeds", count));
  }

  /** Reads a property. Unlike {@link Integer#getInteger}, it rejects a mistyped number. */
  private static int number(Properties properties, String key, int absent) {
    String value = properties.getProperty(key);
    return value == null ? absent : Integer.parseInt(value);
  }

  public IntStream stream() {
    return IntStream.range(first, Math.addExact(first, count));
  }
}
