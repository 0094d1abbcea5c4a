package io.defradb.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class ResponseWriterTest {
  @Test
  void givenDaysOfOneAndTwoDigits_thenDatesHaveTheFixedLengthOfRfc9110() {
    assertThat(ResponseWriter.formatDate(Instant.parse("1994-11-06T08:49:37Z")))
        .isEqualTo("Sun, 06 Nov 1994 08:49:37 GMT");
    assertThat(ResponseWriter.formatDate(Instant.parse("2026-09-10T23:00:00Z")))
        .isEqualTo("Thu, 10 Sep 2026 23:00:00 GMT");
  }
}
