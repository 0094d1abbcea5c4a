package io.defradb.db.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.Value;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockJumpsTest {
  private Instant now = Instant.EPOCH;

  @ParameterizedTest
  @CsvSource({
    "1000 2000 3000, 2500, false",
    "1000 2000 1990 3000, 2500, false",
    "2000 1000 3000, 2500, true",
    "1000 3000 2000, 2500, true",
    "2000 1000 2200 3000, 2500, false",
    "1000 4000 3000, 2500, false"
  })
  void givenTheTimesOfWrites_thenOnlyAJumpAroundThePointMakesItAmbiguous(
      String seconds, long point, boolean isAmbiguous) {
    try (StoreFixture fixture = StoreFixture.withClock(() -> now)) {
      fixture.addSchema("type Note { text: String }");
      for (String second : seconds.split(" ")) {
        now = Instant.ofEpochSecond(Long.parseLong(second));
        fixture.create("Note", Map.of("text", new Value.Text(second)));
      }
      var wanted = new RestorePoint.Time(Instant.ofEpochSecond(point));

      try (Transaction transaction = fixture.database().begin(true)) {
        long seq = wanted.resolve(transaction.log());
        assertThat(ClockJumps.surround(transaction.log(), 0, seq, wanted.time()))
            .isEqualTo(isAmbiguous);
      }
    }
  }
}
