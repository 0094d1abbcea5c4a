package io.defradb.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.testing.JavaCommand;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class RocksDbKillTest {
  private static final int KILLS = 6;

  @TempDir Path folder;

  @Test
  void afterAKillEverythingAcknowledgedIsThereAndBatchesAndLoadsAreWhole() throws Exception {
    Path directory = folder.resolve("data");
    long seed = 20260;
    var random = new Random(seed);
    Set<Long> acknowledged = new TreeSet<>();
    Set<Long> loaded = Set.of();
    long first = 0;
    for (int kill = 0; kill < KILLS; kill++) {
      Process child =
          new ProcessBuilder(
                  JavaCommand.of(
                      "-XX:TieredStopAtLevel=1",
                      "-cp",
                      System.getProperty("java.class.path"),
                      StoreUnderKill.class.getName(),
                      directory.toString(),
                      Long.toString(first)))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      readUntilKilled(child, 200 + random.nextInt(5000), acknowledged);
      try (KeyValueStore store =
          RocksDbStore.open(directory, StoreUnderKill.COLUMNS, RocksDbSettings.DEFAULT)) {
        Set<Long> points = numbers(store, StoreUnderKill.POINT);
        assertThat(missing(acknowledged, points)).isEmpty();
        assertThat(numbers(store, StoreUnderKill.SCAN)).isEqualTo(points);
        Set<Long> loadedNow = numbers(store, StoreUnderKill.LOADED);
        assertThat(missing(loaded, loadedNow)).isEmpty();
        assertThat(loadedNow.size() % StoreUnderKill.ENTRIES_OF_A_LOAD).isZero();
        loaded = loadedNow;
        first = points.stream().mapToLong(Long::longValue).max().orElse(0) + 1;
      }
    }
    assertThat(acknowledged).hasSizeGreaterThan(KILLS * 200);
    assertThat(loaded).isNotEmpty();
  }

  /** Kills the child after {@code lines} acknowledgements; earlier writes count, too. */
  private static void readUntilKilled(Process child, int lines, Set<Long> acknowledged)
      throws Exception {
    try (var reader =
        new BufferedReader(
            new InputStreamReader(child.getInputStream(), StandardCharsets.US_ASCII))) {
      int count = 0;
      String line = reader.readLine();
      while (line != null) {
        if (++count == lines) {
          child.toHandle().destroyForcibly(); // Process.destroyForcibly would close the stream
        }
        String following = reader.readLine();
        if (following != null || count < lines) { // the last line may be truncated
          acknowledged.add(Long.parseLong(line));
        }
        line = following;
      }
    }
    child.waitFor();
  }

  private static Set<Long> numbers(KeyValueStore store, ColumnFamily columnFamily) {
    var numbers = new TreeSet<Long>();
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.cursor(columnFamily, KeyRange.ALL, false)) {
      while (cursor.next()) {
        numbers.add(ByteBuffer.wrap(cursor.key()).getLong());
      }
    }
    return numbers;
  }

  /** Returns the absent numbers. AssertJ's {@code containsAll} would compare every pair. */
  private static List<Long> missing(Set<Long> expected, Set<Long> found) {
    return expected.stream().filter(number -> !found.contains(number)).toList();
  }
}
