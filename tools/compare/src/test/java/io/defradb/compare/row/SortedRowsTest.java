package io.defradb.compare.row;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedRowsTest {
  /** Three rows fill the buffer, so that the larger counts need merges of files. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3, 192, 1_000})
  void givenMoreRowsThanTheBufferHolds_whenSorted_thenEachReturnsWhole(int count)
      throws IOException {
    List<Row> given = IntStream.range(0, count).mapToObj(SortedRowsTest::row).toList();
    List<Row> shuffled = new ArrayList<>(given);
    Collections.shuffle(shuffled, new Random(count));
    List<Row> read = new ArrayList<>();
    try (var rows = new SortedRows(3 * row(0).heapBytes())) {
      shuffled.forEach(rows::add);
      SortedRows.Cursor cursor = rows.sorted();
      for (Row row = cursor.get(); row != null; row = cursor.get()) {
        read.add(row);
      }
    }

    assertThat(read).usingRecursiveFieldByFieldElementComparator().isEqualTo(given);
  }

  private static Row row(int number) {
    String docId = "bae-" + (10_000 + number);
    return new Row(Row.Side.NODE, docId, "f", number, List.of("a", "b"), new long[] {-number, 7});
  }
}
