package io.defradb.db.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.document.DocId;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.params.ParameterizedTest;

class ReadAheadCursorTest {
  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "scans", first = 0, count = 4)
  void givenRecordsOfAnySize_whenTwoThreadsRead_thenEachComesOnceAndInOrder(long seed) {
    var random = new Random(seed);
    var batch = new WriteBatch();
    for (int i = 0; i < 6000; i++) {
      byte[] key =
          ByteBuffer.allocate(20).putInt(i % 10 == 0 ? 2 : 1).putLong(random.nextLong()).array();
      batch.put(
          ColumnFamilies.STATE,
          key,
          new byte[seed % 2 == 1 && i % 2000 == 1 ? 100_000 : random.nextInt(1500)]);
    }
    ExecutorService thread = Executors.newSingleThreadExecutor();
    var idleCores = new IdleCoreExecutor(thread, 2);
    KeyRange range = DocumentKey.rangeAfter(1, new DocId("bae-" + seed % 4));
    try (var store = new MemoryStore()) {
      store.write(batch, KeyValueStore.Durability.OS);
      try (Snapshot snapshot = store.snapshot()) {
        assertThat(all(new ReadAheadCursor(snapshot, range, idleCores)))
            .hasSizeGreaterThan(4000)
            .isEqualTo(all(snapshot.cursor(ColumnFamilies.STATE, range, false)));
      }
    } finally {
      thread.shutdown();
    }
    assertThat(idleCores.reserve()).as("the next scan is admitted").isTrue();
  }

  private static List<String> all(Cursor cursor) {
    List<String> entries = new ArrayList<>();
    try (cursor) {
      while (cursor.next()) {
        entries.add(HexFormat.of().formatHex(cursor.key()) + " " + cursor.value().length);
      }
    }
    return entries;
  }
}
