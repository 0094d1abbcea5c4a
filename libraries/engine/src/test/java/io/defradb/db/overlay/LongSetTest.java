package io.defradb.db.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LongSetTest {
  @Test
  void givenNumbersAroundZero_whenAddedTwice_thenTheArrayHasEachOnce() {
    long[] numbers = LongStream.rangeClosed(-100, 100).toArray();
    var set = new LongSet();

    LongStream.of(numbers).forEach(set::add);
    LongStream.of(numbers).forEach(set::add);

    assertThat(set.toArray()).containsExactlyInAnyOrder(numbers);
  }
}
