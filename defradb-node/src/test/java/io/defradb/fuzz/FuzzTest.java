package io.defradb.fuzz;

import io.defradb.testing.SeedRange;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No input makes a target throw, hang or accept invalid data. Each target gets some thousands of
 * inputs from a printed seed, so that a faster machine finds nothing else. {@code
 * -Dfuzz.seconds=600 -Dfuzz.seed=7} runs longer.
 */
@Tag("long")
@Tag("seeded")
class FuzzTest {
  private static final boolean IS_LONG = System.getProperty("fuzz.seconds") != null;
  private static final Duration TIME =
      Duration.ofMillis(
          (long) (1000 * Double.parseDouble(System.getProperty("fuzz.seconds", "2"))));
  private static final long SEED = SeedRange.of("fuzz", 20251109, 1).first();

  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void givenAnyInput_whenTaken_thenThereIsAnAnswer(FuzzTargets name) throws Exception {
    try (FuzzTarget target = name.make(folder)) {
      long inputsMax = IS_LONG ? Long.MAX_VALUE : name.usualInputs();
      String figures = new FuzzRun(target, SEED).run(TIME, inputsMax);
      System.out.println("fuzz " + name + " seed " + SEED + " " + TIME + ": " + figures);
    }
  }
}
