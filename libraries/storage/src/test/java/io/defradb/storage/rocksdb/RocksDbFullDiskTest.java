package io.defradb.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a file system of 48 MB. Skipped if mounting one is not allowed. */
@Tag("slow")
class RocksDbFullDiskTest {
  private static final int MIB = 1 << 20;

  @TempDir Path directory;

  private final Random random = new Random(1);
  private long written;

  private static int run(String... command) throws Exception {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  @BeforeEach
  void mount() throws Exception {
    assumeTrue(
        Files.isExecutable(Path.of("/bin/mount"))
            && run("mount", "-t", "tmpfs", "-o", "size=48m", "none", directory.toString()) == 0,
        "no right to mount a small file system");
  }

  private boolean isMounted() throws IOException {
    return Files.isDirectory(directory)
        && !Files.getFileStore(directory).equals(Files.getFileStore(directory.getParent()));
  }

  @AfterEach
  void unmount() throws Exception {
    Awaitility.await().until(() -> !isMounted() || run("umount", directory.toString()) == 0);
  }

  private void write(KeyValueStore store) {
    byte[] value = new byte[10_000];
    random.nextBytes(value);
    byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(written).array();
    store.write(
        new WriteBatch().put(StoreUnderKill.POINT, key, value).put(StoreUnderKill.SCAN, key, key),
        Durability.OS);
    written++;
  }

  private void fill(KeyValueStore store) {
    assertThatThrownBy(
            () -> {
              while (written < 100_000) {
                write(store);
              }
            })
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL));
  }

  private void assertExactlyTheAcknowledged(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot();
        Cursor points = snapshot.cursor(StoreUnderKill.POINT, KeyRange.ALL, false);
        Cursor scans = snapshot.cursor(StoreUnderKill.SCAN, KeyRange.ALL, false)) {
      for (long i = 0; i < written; i++) {
        assertThat(points.next()).isTrue();
        assertThat(scans.next()).isTrue();
        assertThat(ByteBuffer.wrap(points.key()).getLong()).isEqualTo(i);
      }
      assertThat(points.next()).isFalse();
      assertThat(scans.next()).isFalse();
    }
  }

  private void fillsAndRecovers(long reserveBytes) throws Exception {
    Path ballast = directory.resolve("ballast");
    Files.write(ballast, new byte[16 * MIB]);
    var settings = new RocksDbSettings(MIB, 2 * MIB, reserveBytes, null);
    Path data = directory.resolve("data");
    try (KeyValueStore store = RocksDbStore.open(data, StoreUnderKill.COLUMNS, settings)) {
      fill(store);
      assertExactlyTheAcknowledged(store);
      store.sync(); // readers of the change feed need it
      assertThat(store.isSynced()).isTrue();
      Files.delete(ballast);
      Awaitility.await()
          .ignoreExceptionsInstanceOf(DefraException.class)
          .untilAsserted(() -> write(store));
      write(store);
      assertExactlyTheAcknowledged(store);
    }
    try (KeyValueStore store = RocksDbStore.open(data, StoreUnderKill.COLUMNS, settings)) {
      assertExactlyTheAcknowledged(store);
    }
  }

  /** Fills the disk, and returns the file that does. */
  private Path leaveFree(int bytes) throws IOException {
    int usable = Math.toIntExact(directory.toFile().getUsableSpace());
    return Files.write(directory.resolve("ballast"), new byte[usable - bytes]);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0, 8", "4, 8"})
  void givenAFullDisk_whenOpened_thenItReadsAndWritesAgainOnceThereIsSpace(
      int freeMib, int reserveMib) throws Exception {
    var settings = new RocksDbSettings(MIB, 2 * MIB, (long) reserveMib * MIB, null);
    Path data = directory.resolve("data");
    try (KeyValueStore store = RocksDbStore.open(data, StoreUnderKill.COLUMNS, settings)) {
      write(store);
    }
    Path ballast = leaveFree(freeMib * MIB);
    byte[] run = {-1};

    try (KeyValueStore store = RocksDbStore.open(data, StoreUnderKill.COLUMNS, settings)) {
      store.writeBeforeOthers(new WriteBatch().put(StoreUnderKill.SCAN, run, run));
      assertExactlyTheAcknowledged(store);
      fill(store);
      assertThat(store.failure().map(DefraException::code)).contains(ErrorCode.STORAGE_FULL);

      Files.delete(ballast);
      Awaitility.await()
          .until(() -> {
            store.recover();
            return store.failure().isEmpty();
          });

      try (Snapshot snapshot = store.snapshot()) {
        assertThat(snapshot.get(StoreUnderKill.SCAN, run)).isEqualTo(run);
      }
      store.write(new WriteBatch().delete(StoreUnderKill.SCAN, run), Durability.OS);
      write(store);
      assertExactlyTheAcknowledged(store);
    }
  }

  @Test
  void givenMostOfTheReserve_whenOpened_thenItAcceptsOnlyWritesThatFreeSpace() throws Exception {
    var settings = new RocksDbSettings(MIB, 2 * MIB, 16 * MIB, null);
    Path data = directory.resolve("data");
    try (KeyValueStore store = RocksDbStore.open(data, StoreUnderKill.COLUMNS, settings)) {
      write(store);
    }
    leaveFree(15 * MIB);
    var removal = new WriteBatch().delete(StoreUnderKill.SCAN, new byte[] {-1});
    removal.setFreeingSpace(true);

    try (KeyValueStore store = RocksDbStore.open(data, StoreUnderKill.COLUMNS, settings)) {
      store.write(removal, Durability.SYNC);

      assertThatThrownBy(() -> write(store)).hasMessageContaining(KeyValueStore.FULL_DISK);
      assertThat(store.failure().map(DefraException::code)).contains(ErrorCode.STORAGE_FULL);
      assertExactlyTheAcknowledged(store);
    }
  }

  @Test
  void givenAReserve_whenTheDiskFills_thenWritesAreRefusedAndContinueLater() throws Exception {
    fillsAndRecovers(8 * MIB);
  }

  @Test
  void givenNoReserve_whenTheDiskIsReallyFull_thenNothingIsHalfAppliedAndTheStoreRecovers()
      throws Exception {
    fillsAndRecovers(0);
  }
}
