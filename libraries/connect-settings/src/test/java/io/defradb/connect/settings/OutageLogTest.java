package io.defradb.connect.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OutageLogTest {
  @Test
  void givenALongOutage_thenItsFailuresAreLoggedIncreasinglyRarely() {
    assertThat(LongStream.rangeClosed(1, 1000).filter(OutageLog::isDue))
        .containsExactly(1L, 8L, 64L, 512L);
  }
}
