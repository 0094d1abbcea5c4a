package io.defradb.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class HttpDateTest {
  @Test
  void givenTheExampleOfRfc9110_thenItHasItsText() {
    assertThat(HttpDate.format(784_111_777)).isEqualTo("Sun, 06 Nov 1994 08:49:37 GMT");
  }

  @Test
  void givenTimesOfACentury_thenTheirTextsAreThoseOfJavasFormatter() {
    var formatter =
        DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);
    for (long second = 0; second < 3_200_000_000L; second += 1_000_003) {
      assertThat(HttpDate.format(second))
          .isEqualTo(formatter.format(Instant.ofEpochSecond(second)));
    }
  }
}
