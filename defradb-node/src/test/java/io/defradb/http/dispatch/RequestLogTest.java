package io.defradb.http.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestLogTest {
  @ParameterizedTest
  @CsvSource({
    "7,7ns",
    "49400,49.4µs",
    "1000,1µs",
    "1050,1.05µs",
    "1250000,1.25ms",
    "1000499,1ms",
    "1000500,1.001ms",
    "2500000000,2.5s",
    "61000000000,61s"
  })
  void givenATime_whenLogged_thenItHasThreeDigitsBehindThePointAtMost(long nanos, String text) {
    assertThat(RequestLog.duration(nanos)).isEqualTo(text);
  }

  /** Alerts are triggered only by the second kind. */
  @Test
  void givenMistakesOfClientsAndOneOfOurs_whenCounted_thenTheyAreDistinguished() {
    var stats = new HttpStats();
    var log = new RequestLog(stats);
    for (int status : new int[] {200, 400, 404, 500}) {
      log.answered("GET", "/", status, 0, System.nanoTime());
    }
    assertThat(stats.requests()).isEqualTo(4);
    assertThat(stats.failures()).isEqualTo(3);
    assertThat(stats.faults()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "/api/v0/api-keys/defra_0123456789abcdef_s3-cr_et, /api/v0/api-keys/defra_0123456789abcdef",
    "/api/v0/ccip/0xab/0x7b55, /api/v0/ccip/0xab/...",
    "/api/v0/collections/defra_notes, /api/v0/collections/defra_notes"
  })
  void givenAPath_whenLogged_thenItHasNoKeyOrQuery(String path, String logged) {
    assertThat(RequestLog.withoutSecrets(path)).isEqualTo(logged);
  }
}
