package io.defradb.db.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import io.defradb.storage.memory.MemoryStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks runs with sizes around those at which a page or a level is added. */
class RunTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 128, 129, 16_384, 16_385, 140_000})
  void givenARun_thenItsEntriesAreFoundUntilAllItsPagesAreDeleted(int size) {
    try (var store = new MemoryStore()) {
      var runs = new RunStore(store, new AtomicLong());
      RunWriter writer = runs.newRun();
      IntStream.range(0, size).forEach(i -> writer.add(entry(2 * i)));
      Run run = writer.finish().orElseThrow();
      try (Snapshot snapshot = store.snapshot()) {
        var reader = new RunReader(snapshot, run, new PageCache(10_000), () -> {});
        for (int i = size - 1; i >= 0; i -= 64) {
          assertThat(reader.get(i)).isEqualTo(entry(2 * i));
          assertThat(reader.rank(entry(2 * i))).isEqualTo(i);
          assertThat(reader.rank(entry(2 * i + 1))).isEqualTo(i + 1);
        }
      }
      runs.discard(List.of(run));
      try (Snapshot snapshot = store.snapshot();
          Cursor left = snapshot.cursor(ColumnFamilies.LOCAL, KeyRange.ALL, false)) {
        assertThat(left.next()).isFalse();
      }
    }
  }

  private static byte[] entry(int number) {
    return Entries.of(Entries.component(FieldKind.INT, new Value.Int(number)), new byte[16], false);
  }
}
