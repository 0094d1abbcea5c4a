package io.defradb.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
  @ParameterizedTest
  @CsvSource({
    "10, 50, '[10, 20, 40, 50, 50]'",
    "80, 50, '[50, 50, 50, 50, 50]'",
    "0, 50, '[0, 0, 0, 0, 0]'"
  })
  void givenADoublingBackoff_whenFailuresRepeat_thenItGrowsUpToItsLimit(
      long min, long max, String millis) {
    Backoff backoff = Backoff.doubling(Duration.ofMillis(min), Duration.ofMillis(max));
    assertThat(LongStream.range(0, 5).mapToObj(n -> backoff.step(n).toMillis()).toList())
        .hasToString(millis);
  }

  @Test
  void givenAFunctionOfTheFailures_whenItReachesTheLimit_thenTheLimitRepeats() {
    Backoff backoff = Backoff.growing(n -> Duration.ofSeconds(n * n), Duration.ofSeconds(5));
    assertThat(backoff.steps()).map(Duration::toSeconds).containsExactly(1L, 4L, 5L);
    assertThat(backoff.step(Long.MAX_VALUE)).hasSeconds(5);
  }
}
