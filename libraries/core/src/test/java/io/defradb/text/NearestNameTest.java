package io.defradb.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NearestNameTest {
  @Test
  void givenATypingMistake_whenQueried_thenTheMeantNameComesBack() {
    assertThat(NearestName.of("batch.sise", List.of("batch.size", "max.size")))
        .contains("batch.size");
  }

  @Test
  void givenAForeignName_whenQueried_thenNothingIsGuessed() {
    assertThat(NearestName.of("colour", List.of("batch.size", "max.size"))).isEmpty();
  }
}
