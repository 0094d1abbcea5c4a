package io.defradb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SeedRangeTest {
  private static SeedRange selected(String settings) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(settings.replace(' ', '\n')));
    return new SeedRange(5, 3).selectedBy(properties, "fleet");
  }

  @ParameterizedTest
  @CsvSource({
    "merge.seed=9, 5, 3",
    "seeds.offset=1000, 1005, 3",
    "seeds.offset=1000 fleet.seeds=20, 1005, 20",
    "seeds.offset=1000 fleet.from=40, 40, 3",
    "seeds.offset=1000 fleet.seeds=20 fleet.seed=17, 17, 1"
  })
  void givenProperties_whenSeedsAreSelected_thenTheMostSpecificPropertyWins(
      String settings, int first, int count) throws IOException {
    assertThat(selected(settings)).isEqualTo(new SeedRange(first, count));
  }

  @ParameterizedTest
  @ValueSource(strings = {"seeds.offset=1e6", "fleet.seeds=0"})
  void givenAnInvalidProperty_whenSeedsAreSelected_thenItIsRejected(String settings) {
    assertThatThrownBy(() -> selected(settings)).isInstanceOf(IllegalArgumentException.class);
  }
}
