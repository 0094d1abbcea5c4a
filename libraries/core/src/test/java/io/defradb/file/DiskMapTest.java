package io.defradb.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class DiskMapTest {
  private record Key(long high, long low) implements DiskMap.Key {}

  @Test
  void givenMoreKeysThanExpected_whenSomeCollide_thenEachIsFound() throws IOException {
    try (var map = new DiskMap(2, 0)) {
      for (int i = 0; i < 500; i++) {
        map.put(new Key(i % 3, -i), i, 7);
      }
      for (int i = 0; i < 500; i++) {
        assertThat(map.get(new Key(i % 3, -i))).containsExactly(i, 7);
      }
      assertThat(map.get(new Key(9, 9))).containsExactly(0, 0);
    }
  }
}
