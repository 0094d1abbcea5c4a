package io.defradb.db.retention.marker;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.retention.marker.Eviction.Custody;
import io.defradb.db.retention.marker.Eviction.State;
import io.defradb.storage.DigestMask;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The bytes of a stored marker. */
class EvictionFormatTest {
  private static Eviction marker(State state) {
    return new Eviction(state, List.of(), List.of(), 7, 9, true, false);
  }

  @Test
  void givenAReturnInParts_whenStored_thenItBeginsLikeAnyReturn() {
    assertThat(marker(State.RETURNING_IN_PARTS).encode(DigestMask.NONE))
        .containsExactly(2, 0, 0, 7, 9, 1, 0, 0, 0, 1);
    assertThat(marker(State.RETURNING).encode(DigestMask.NONE))
        .containsExactly(2, 0, 0, 7, 9, 1, 0);
  }

  @ParameterizedTest
  @EnumSource(State.class)
  void givenAnyCustody_whenStoredAndRead_thenTheMarkerIsEqual(State state) {
    for (Custody custody : Custody.values()) {
      for (Eviction.Status status : Eviction.Status.values()) {
        for (Eviction.Author author : Eviction.Author.values()) {
          Eviction marker = marker(state).with(custody).with(status).with(author);

          var mask = new DigestMask(new byte[32]);
          assertThat(Eviction.decode(marker.encode(DigestMask.NONE), mask)).isEqualTo(marker);
          assertThat(Eviction.decode(marker.encode(mask), mask)).isEqualTo(marker);
        }
      }
    }
  }
}
