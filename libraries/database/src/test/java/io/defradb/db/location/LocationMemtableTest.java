package io.defradb.db.location;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.keys.BlockLocation;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LocationMemtableTest {
  private static final int SIZE = 5000; // grows three times

  private final Random random = new Random(1);
  private final LocationMemtable table = new LocationMemtable();
  private final Map<byte[], BlockLocation> model = new TreeMap<>(Arrays::compareUnsigned);

  /**
   * Returns a digest. Half of the digests have equal beginnings, so that they differ only after the
   * first 64 bits.
   */
  private byte[] digest() {
    byte[] digest = new byte[32];
    random.nextBytes(digest);
    if (random.nextBoolean()) {
      Arrays.fill(digest, 0, 12, (byte) -7);
    }
    return digest;
  }

  private BlockLocation find(byte[] digest) {
    return table.find(digest, (seq, isRemoved) -> true);
  }

  private void fill() {
    for (int i = 0; i < SIZE; i++) {
      byte[] digest = digest();
      var location = new BlockLocation(1 + i / 7, i % 7);
      table.add(digest, location);
      model.put(digest, location);
    }
  }

  @Test
  void givenManyPlaces_thenEachIsFoundAndTheirOrderIsThatOfTheDigests() {
    fill();
    assertThat(table.size()).isEqualTo(SIZE);
    int rank = 0;
    int[] order = table.order();
    for (Map.Entry<byte[], BlockLocation> entry : model.entrySet()) {
      assertThat(find(entry.getKey())).isEqualTo(entry.getValue());
      assertThat(table.digest(order[rank])).isEqualTo(entry.getKey());
      assertThat(table.location(order[rank++])).isEqualTo(entry.getValue());
    }
    assertThat(find(digest())).isNull();
  }

  @Test
  void givenADigestThatIsThere_whenAddedAgain_thenOnlyEarlierReadersFindItsFirstPlace() {
    byte[] digest = digest();
    table.add(digest, new BlockLocation(1, 2));
    table.add(digest.clone(), new BlockLocation(3, 4));
    assertThat(table.find(digest, (seq, isRemoved) -> seq < 3)).isEqualTo(new BlockLocation(1, 2));
    assertThat(find(digest)).isEqualTo(new BlockLocation(3, 4));
  }

  @Test
  void givenWhatWasNotStored_whenTakenBack_thenOnlyTheRestIsFound() {
    fill();
    long last = 300;
    table.removeAbove(last);
    model.forEach(
        (digest, location) ->
            assertThat(find(digest)).isEqualTo(location.seq() > last ? null : location));
    assertThat(table.lastSeq()).isEqualTo(last);
  }
}
