package io.defradb.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.heap.HeapBudget;
import org.junit.jupiter.api.Test;

class HeaderMemoryBudgetTest {
  private static final long BYTES_MAX = 10_000;

  private final HeapBudget all = new HeapBudget(BYTES_MAX);
  private final HeaderMemoryBudget room = new HeaderMemoryBudget(all);

  @Test
  void givenManyUsualHeads_whenRead_thenNothingIsCounted() {
    for (int i = 0; i < 100; i++) {
      assertThat(room.take(HeaderMemoryBudget.FREE_BYTES / 2)).isTrue();
      assertThat(room.take(HeaderMemoryBudget.FREE_BYTES / 2)).isTrue();
      room.end();
    }
    assertThat(all.taken()).isEqualTo(0);
  }

  @Test
  void givenLongHeads_whenRead_thenTheLongestCountsUntilTheConnectionEnds() {
    for (int bytes : new int[] {10, 1000, 100}) {
      assertThat(room.take(HeaderMemoryBudget.FREE_BYTES)).isTrue();
      assertThat(room.take(bytes)).isTrue();
      room.end();
    }
    assertThat(all.taken()).isEqualTo(1000);
    room.release();
    assertThat(all.taken()).isEqualTo(0);
  }

  @Test
  void givenAFullServer_whenALongHeadComes_thenThereIsNoRoomForIt() {
    assertThat(all.tryTake(BYTES_MAX)).isTrue();
    assertThat(room.take(HeaderMemoryBudget.FREE_BYTES)).isTrue();
    assertThat(room.take(1)).isFalse();
    room.release();
    assertThat(all.taken()).isEqualTo(BYTES_MAX);
  }
}
