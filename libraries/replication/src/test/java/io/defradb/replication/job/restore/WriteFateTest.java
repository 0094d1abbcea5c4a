package io.defradb.replication.job.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteFateTest {
  @ParameterizedTest
  @CsvSource({
    // certainly later, secret, shown
    "true,  false, false, WRITE_AGAIN",
    "true,  true,  false, WRITE_AGAIN",
    "true,  false, true,  KEEP",
    "true,  true,  true,  KEEP",
    "false, false, true,  KEEP",
    "false, false, false, REPORT",
    "false, true,  false, REPORT",
    "false, true,  true,  REPORT"
  })
  void givenADisplacedWrite_thenOnlyALaterWriteIsRepeated(
      boolean isLater, boolean isSecret, boolean isShown, WriteFate fate) {
    assertThat(WriteFate.of(isLater, isSecret, () -> isShown)).isEqualTo(fate);
  }
}
