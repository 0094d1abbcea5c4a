package io.defradb.storage.rocksdb;

import static io.defradb.storage.rocksdb.StoreUnderKill.POINT;
import static io.defradb.storage.rocksdb.StoreUnderKill.SCAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.testing.SeedRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages the write-ahead log in copies of an open store, which equal the folder after a kill. Use
 * {@code -Dlog.seeds=2000} for more random damage, and {@code -Dlog.seed=17} for one seed.
 */
@Tag("slow")
class DamagedLogTest {
  private static final int FLUSHED = 5;
  private static final int WRITES = 25;
  private static final String BOOT = "boot";
  private static final String NEXT_BOOT = "next boot";
  private static final byte[] LOSS = {-1};

  @TempDir Path folder;

  private static KeyValueStore open(Path directory, String bootId, boolean isLossAccepted) {
    var policy = new LossPolicy(bootId, isLossAccepted, new WriteBatch().put(SCAN, LOSS, LOSS));
    return RocksDbStore.open(directory, List.of(POINT, SCAN), RocksDbSettings.DEFAULT, policy);
  }

  /** Returns a killed store whose log has more than one of RocksDB's blocks of 32 KiB. */
  private Path killed(Durability durability) throws IOException {
    return killed(durability, 0);
  }

  /** Returns a killed store that was synced after {@code synced} writes; 0 = never. */
  private Path killed(Durability durability, int synced) throws IOException {
    Path running = folder.resolve("running");
    try (KeyValueStore store = open(running, BOOT, false)) {
      for (int i = 0; i < WRITES; i++) {
        byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
        byte[] value = new byte[2000];
        Arrays.fill(value, (byte) 1);
        store.write(new WriteBatch().put(POINT, key, value).put(SCAN, key, key), durability);
        if (i == FLUSHED - 1) {
          store.flush();
        }
        if (i == synced - 1) {
          store.sync();
        }
      }
      return copy(running, "killed");
    }
  }

  private Path copy(Path store, String name) throws IOException {
    Path copy = Files.createDirectory(folder.resolve(name));
    for (Path file : files(store)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    return copy;
  }

  private static List<Path> files(Path store) throws IOException {
    try (Stream<Path> files = Files.list(store)) {
      return files.sorted().toList();
    }
  }

  private static Path log(Path store) throws IOException {
    return files(store).stream()
        .filter(file -> file.toString().endsWith(".log"))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static void flip(Path file, long offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[(int) offset] ^= (byte) 0xff;
    Files.write(file, bytes);
  }

  private static void truncate(Path file, long length) throws IOException {
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) length));
  }

  private static int count(KeyValueStore store, ColumnFamily family) {
    int count = 0;
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.cursor(family, KeyRange.prefix(new byte[1]), false)) {
      while (cursor.next()) {
        assertThat(ByteBuffer.wrap(cursor.key()).getInt()).isEqualTo(count++);
      }
    }
    return count;
  }

  private static boolean hasRecordedLoss(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.get(SCAN, LOSS) != null;
    }
  }

  private static void assertRefused(Path store, String bootId) throws IOException {
    List<Path> before = files(store);
    assertThatThrownBy(() -> open(store, bootId, false).close())
        .as(store.toString())
        .hasMessageContaining("renew-feed --accept-loss")
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT));
    assertThat(files(store)).isEqualTo(before);
  }

  @Test
  @Tag("seeded")
  void givenAFlippedByteOrATruncationAnywhere_whenOpened_thenItIsRefused() throws IOException {
    Path killed = killed(Durability.OS, WRITES);
    long size = Files.size(log(killed));
    byte[] intact = Files.readAllBytes(log(killed));
    for (int seed : SeedRange.of("log", 0, 20).stream().toArray()) {
      var random = new Random(seed * 7919L);
      long offset = seed % 4 == 0 ? size - 1 - random.nextInt(2050) : random.nextLong(size);
      if (random.nextInt(4) == 0) {
        truncate(log(killed), offset);
      } else {
        flip(log(killed), offset);
      }
      assertThatThrownBy(() -> open(killed, BOOT, false).close(), "seed %d", seed)
          .as("seed %d", seed)
          .hasMessageContaining("write-ahead log is damaged");
      Files.write(log(killed), intact);
    }
    try (KeyValueStore store = open(killed, BOOT, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\d+\\.log", "MANIFEST-\\d+"})
  void givenARecordWithTheTypeOfRecycledLogs_whenOpened_thenItIsRefused(String name)
      throws IOException {
    Path killed = killed(Durability.SYNC);
    Path file =
        files(killed).stream()
            .filter(it -> it.getFileName().toString().matches(name))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    int secondRecord = 7 + bytes.getShort(4);
    Files.write(file, bytes.put(secondRecord + 6, (byte) 5).array());

    assertThatThrownBy(() -> open(killed, BOOT, false).close())
        .hasMessageContaining("a record has a wrong type in " + file.getFileName());
  }

  @ParameterizedTest
  @EnumSource(names = {"OS", "SYNC"})
  void givenAMissingLog_whenTheLossIsAccepted_thenTheEarlierWritesRemainAndItIsRecorded(
      Durability durability) throws IOException {
    Path killed = killed(durability);
    Files.delete(log(killed));
    assertRefused(killed, BOOT);

    open(killed, BOOT, true).close();

    try (KeyValueStore store = open(killed, BOOT, false)) {
      assertThat(count(store, POINT)).isEqualTo(FLUSHED);
      assertThat(count(store, SCAN)).isEqualTo(FLUSHED);
      assertThat(hasRecordedLoss(store)).isTrue();
    }
  }

  @Test
  void givenAWriteThatWasCutShort_whenOpened_thenAllAcknowledgedWritesAreThere()
      throws IOException {
    Path killed = killed(Durability.OS);
    byte[] garbage = new byte[300];
    new Random(1).nextBytes(garbage);
    Files.write(log(killed), garbage, StandardOpenOption.APPEND);

    try (KeyValueStore store = open(killed, BOOT, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES);
      assertThat(hasRecordedLoss(store)).isFalse();
    }
  }

  @Test
  void givenUnsyncedWritesThatAPowerFailureDamaged_whenOpened_thenItStartsAndRecordsTheLoss()
      throws IOException {
    Path killed = killed(Durability.OS);
    flip(log(killed), Files.size(log(killed)) / 2);

    try (KeyValueStore store = open(killed, NEXT_BOOT, false)) {
      assertThat(count(store, POINT)).isBetween(FLUSHED, WRITES - 1).isEqualTo(count(store, SCAN));
      assertThat(hasRecordedLoss(store)).isTrue();
    }
    open(killed, NEXT_BOOT, false).close();
  }

  @ParameterizedTest
  @ValueSource(strings = {BOOT, NEXT_BOOT})
  void givenALogThatEndsAfterItsLastSync_whenOpened_thenItStartsAndRecordsTheLoss(String bootId)
      throws IOException {
    Path killed = killed(Durability.OS, WRITES - 5);
    truncate(log(killed), Files.size(log(killed)) - 5000);

    open(killed, bootId, false).close();

    try (KeyValueStore store = open(killed, bootId, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES - 3);
      assertThat(store.hasLostWrites()).isTrue();
      assertThat(hasRecordedLoss(store)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {BOOT, NEXT_BOOT})
  void givenALogThatEndsBeforeItsLastSync_whenOpened_thenItIsRefused(String bootId)
      throws IOException {
    Path killed = killed(Durability.OS, WRITES - 2);
    truncate(log(killed), Files.size(log(killed)) - 5000);

    assertRefused(killed, bootId);
  }

  @Test
  void givenAFlippedByteInUnsyncedWrites_whenTheMachineHasNotRebooted_thenItIsRefused()
      throws IOException {
    Path killed = killed(Durability.OS);
    flip(log(killed), Files.size(log(killed)) / 2);

    assertRefused(killed, BOOT);
  }

  @Test
  void givenDeferredWritesThatAPowerFailureTook_whenOpened_thenNoLossIsReported()
      throws IOException {
    Path killed = killed(Durability.DEFERRED, WRITES - 5);
    truncate(log(killed), Files.size(log(killed)) - 5000);

    try (KeyValueStore store = open(killed, NEXT_BOOT, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES - 3);
      assertThat(store.hasLostWrites()).isFalse();
    }
  }

  @Test
  void givenDeferredWritesThatWereSynced_whenTheyAreMissing_thenItIsRefused() throws IOException {
    Path killed = killed(Durability.DEFERRED, WRITES);
    truncate(log(killed), Files.size(log(killed)) - 5000);

    assertRefused(killed, NEXT_BOOT);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8, 16})
  void givenAMarkThatDidNotReachTheDisk_whenOpened_thenItStarts(int zeros) throws IOException {
    Path killed = killed(Durability.OS, WRITES);
    Files.write(killed.resolve(AcknowledgedWrites.NAME), new byte[zeros]);

    try (KeyValueStore store = open(killed, BOOT, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {BOOT, NEXT_BOOT})
  void givenAMarkWithMoreSyncedThanWrittenWrites_whenOpened_thenItStarts(String bootId)
      throws IOException {
    Path killed = killed(Durability.SYNC);
    flip(killed.resolve(AcknowledgedWrites.NAME), 14);

    try (KeyValueStore store = open(killed, bootId, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES);
    }
  }

  @Test
  void givenSyncedWritesThatAreMissingAfterAReboot_whenOpened_thenItIsRefused() throws IOException {
    Path killed = killed(Durability.SYNC);
    truncate(log(killed), Files.size(log(killed)) - 1);

    assertRefused(killed, NEXT_BOOT);
  }

  @Test
  void givenAStoreOfAnEarlierVersion_whenOpened_thenOnlyATornTailIsTolerated() throws IOException {
    Path torn = killed(Durability.OS);
    Files.delete(torn.resolve(AcknowledgedWrites.NAME));
    Path flipped = copy(torn, "flipped");
    flip(log(flipped), Files.size(log(flipped)) / 2);
    truncate(log(torn), Files.size(log(torn)) - 1);

    assertRefused(flipped, BOOT);
    try (KeyValueStore store = open(torn, BOOT, false)) {
      assertThat(count(store, POINT)).isEqualTo(WRITES - 1);
    }
  }

  @Test
  void givenATruncatedListOfTables_whenOpened_thenItIsRefusedAndTheTablesStay() throws IOException {
    killed(Durability.OS);
    Path stopped = folder.resolve("running");
    Path manifest = stopped.resolve(Files.readString(stopped.resolve("CURRENT")).strip());
    truncate(manifest, Files.size(manifest) - 100);

    assertRefused(stopped, BOOT);
  }

  @Test
  void givenTheTemporaryFilesOfAKilledProcess_whenOpened_thenTheyAreDeleted() throws IOException {
    Path killed = killed(Durability.OS);
    Files.createFile(killed.resolve(StoreFolder.LOADED_FILE));
    Files.createFile(Files.createDirectories(killed.resolve("scratch/1")).resolve("000001.sst"));
    Files.createFile(Files.createDirectories(killed.resolve("large")).resolve("point.0"));

    open(killed, BOOT, false).close();

    assertThat(files(killed))
        .map(file -> file.getFileName().toString())
        .doesNotContain(StoreFolder.LOADED_FILE, "scratch", "large");
  }
}
