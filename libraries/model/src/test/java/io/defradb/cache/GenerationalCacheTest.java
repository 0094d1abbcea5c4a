package io.defradb.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GenerationalCacheTest {
  private static final int SIZE_MAX = 10_000;
  private static final int SIZE = 36; // with the overhead of an entry: 100

  private final GenerationalCache<Integer, String> values =
      new GenerationalCache<>(SIZE_MAX, (key, unused) -> SIZE);

  @Test
  void givenMoreThanFits_whenRequested_thenOnlyTheNewestAreThere() {
    IntStream.range(0, 1_000).forEach(key -> values.put(key, "v" + key));
    assertThat(IntStream.range(0, 1_000).filter(key -> values.get(key) != null))
        .hasSizeBetween(SIZE_MAX / 100, 2 * SIZE_MAX / 100 + 1)
        .contains(999)
        .doesNotContain(0);
  }

  @Test
  void givenOneThatIsRequestedRepeatedly_whenManyOthersCome_thenItStays() {
    values.put(-1, "often");
    for (int key = 0; key < 1_000; key++) {
      values.put(key, "once");
      assertThat(values.get(-1)).isEqualTo("often");
    }
  }
}
