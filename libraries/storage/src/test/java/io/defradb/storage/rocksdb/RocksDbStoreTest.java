package io.defradb.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.KeyValueStoreContract;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksDbStoreTest extends KeyValueStoreContract {
  /** A log begins with a record that describes the log before it. */
  private static final long EMPTY_LOG_BYTES = 31;

  @TempDir Path directory;

  @Override
  protected KeyValueStore open() {
    return open(List.of(POINT, SCAN));
  }

  private KeyValueStore open(List<ColumnFamily> columns) {
    return RocksDbStore.open(directory.resolve("data"), columns, RocksDbSettings.DEFAULT);
  }

  @Test
  void whatWasWrittenIsThereAfterReopening() {
    store.write(new WriteBatch().put(POINT, bytes("a"), bytes("1")), Durability.OS);
    store.close();
    store = open();
    try (Snapshot snapshot = store.snapshot()) {
      assertThat(snapshot.get(POINT, bytes("a"))).isEqualTo(bytes("1"));
    }
  }

  @Test
  void givenEntriesInMemory_whenSettled_thenTablesHoldThemAndTheLogNoMore() throws IOException {
    store.write(new WriteBatch().put(POINT, bytes("a"), new byte[100_000]), Durability.OS);
    assertThat(logBytes()).isGreaterThan(100_000);

    store.flush();

    await()
        .ignoreExceptionsInstanceOf(NoSuchFileException.class) // removed while they are counted
        .untilAsserted(() -> assertThat(logBytes()).isEqualTo(EMPTY_LOG_BYTES));
  }

  /**
   * The kill happens after the store has accepted a loaded file and before the file's first name is
   * removed.
   */
  @Test
  void givenALoadedFileThatStillHasItsFirstName_whenMoreIsLoaded_thenTheStoreKeepsIt()
      throws IOException {
    load("a");
    try (Stream<Path> files = Files.list(directory.resolve("data"))) {
      Path table = files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
      Files.createLink(directory.resolve("data/loaded.part"), table);
    }

    load("b");

    store.close();
    store = open();
    assertThat(keys(SCAN, KeyRange.ALL, false)).containsExactly("a", "b");
  }

  private long logBytes() throws IOException {
    long sum = 0;
    try (var logs = Files.newDirectoryStream(directory.resolve("data"), "*.log")) {
      for (Path log : logs) {
        sum += Files.size(log);
      }
    }
    return sum;
  }

  @Test
  void columnsMayBeAddedAndThoseOfALaterVersionStay() {
    var later = new ColumnFamily("later", 3, ColumnFamily.Access.SCAN);
    store.close();
    store = open(List.of(SCAN, later, POINT));
    store.write(new WriteBatch().put(later, bytes("a"), bytes("1")), Durability.OS);
    store.close();
    store = open();
    store.close();
    store = open(List.of(POINT, SCAN, later));
    try (Snapshot snapshot = store.snapshot()) {
      assertThat(snapshot.get(later, bytes("a"))).isEqualTo(bytes("1"));
    }
  }

  @Test
  void givenAnOpenStore_whenThisProcessOpensItAgain_thenTheErrorSaysSo() {
    assertThatThrownBy(this::open)
        .isInstanceOf(DefraException.class)
        .hasMessage(
            "Cannot acquire directory lock on \""
                + directory.resolve("data")
                + "\": this process has the folder open already. Share that database, or close it"
                + " first")
        .extracting(e -> ((DefraException) e).code())
        .isEqualTo(ErrorCode.STORAGE_LOCKED);
  }

  /**
   * A reference node started on this folder reads its file MANIFEST first, stops if it has another
   * format, and removes the file LOCK.
   */
  @Test
  void givenAnOpenStore_thenItsFolderIsGuardedWithoutTheFileLock() throws IOException {
    Path data = directory.resolve("data");
    assertThat(data.resolve("MANIFEST")).content().startsWith("This folder is the store of");
    assertThatThrownBy(() -> FolderGuard.acquire(data)).isInstanceOf(DefraException.class);
    store.close();
    try (var other = FileChannel.open(data.resolve("MANIFEST"), StandardOpenOption.WRITE)) {
      assertThat(other.tryLock()).isNotNull();
      assertThatThrownBy(this::open)
          .hasMessage(
              "Cannot acquire directory lock on \""
                  + data
                  + "\".  Another process is using this Badger database. err: resource temporarily"
                  + " unavailable");
    }
  }

  @Test
  void aDamagedTableIsReportedNotRead() throws IOException {
    byte[] value = new byte[1000];
    for (int i = 0; i < 1000; i++) {
      store.write(new WriteBatch().put(POINT, bytes("key" + i), value), Durability.OS);
    }
    store.close();
    try (Stream<Path> files = Files.list(directory.resolve("data"))) {
      Path table = files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
      byte[] damaged = Files.readAllBytes(table);
      for (int i = 0; i < damaged.length / 2; i += 100) {
        damaged[i] ^= 1;
      }
      Files.write(table, damaged);
    }
    assertThatThrownBy(
            () -> {
              store = open();
              try (Snapshot snapshot = store.snapshot();
                  Cursor cursor = snapshot.cursor(POINT, KeyRange.ALL, false)) {
                while (cursor.next()) {
                  assertThat(cursor.value()).isEqualTo(value);
                }
              }
            })
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT));
  }

  /** RocksDB stops writing after such an error, as it does without file descriptors. */
  @Test
  void givenAFlushThatCannotCreateItsFile_whenTheCauseEnds_thenTheStoreWritesAgainAndReadsAlways()
      throws IOException {
    store.write(new WriteBatch().put(SCAN, bytes("a"), bytes("1")), Durability.OS);
    var blockers = new ArrayList<Path>();
    for (int i = 0; i < 50; i++) {
      Path table = directory.resolve("data/%06d.sst".formatted(i));
      blockers.add(Files.createFile(Files.createDirectory(table).resolve("file")));
    }
    try (Snapshot older = store.snapshot()) {
      assertThatThrownBy(store::flush).hasMessageStartingWith("store failed");
      store.recover();

      assertThat(store.failure().map(DefraException::code)).contains(ErrorCode.STORAGE_FAILED);
      assertThat(keys(SCAN, KeyRange.ALL, false)).containsExactly("a");
      assertThat(older.get(SCAN, bytes("a"))).isEqualTo(bytes("1"));
    }
    for (Path blocker : blockers) {
      Files.delete(blocker);
      Files.delete(blocker.getParent());
    }

    await()
        .until(() -> {
          store.recover();
          return store.failure().isEmpty();
        });

    store.write(new WriteBatch().put(SCAN, bytes("b"), bytes("2")), Durability.OS);
    store.close();
    store = open();
    assertThat(keys(SCAN, KeyRange.ALL, false)).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "ACKNOWLEDGED"})
  void givenAFileThatCannotBeRead_whenOpened_thenItIsNotCalledCorrupt(String name)
      throws IOException {
    store.close();
    Files.delete(directory.resolve("data").resolve(name));
    Files.createDirectory(directory.resolve("data").resolve(name));

    assertThatThrownBy(this::open)
        .hasMessageContaining("Is a directory")
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FAILED));
  }

  @Test
  void aDamagedManifestIsReportedAsCorrupt() throws IOException {
    store.close();
    Files.writeString(
        directory.resolve("data/CURRENT"), "nonsense", StandardOpenOption.TRUNCATE_EXISTING);
    assertThatThrownBy(this::open)
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT));
  }

  @Test
  void aDirectoryThatCannotBeMadeIsAnError() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "");
    assertThatThrownBy(
            () -> RocksDbStore.open(file.resolve("x"), List.of(POINT), RocksDbSettings.DEFAULT))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FAILED));
  }

  @Test
  void closingWaitsForReadersAndHarmsNone() throws Exception {
    store.write(new WriteBatch().put(SCAN, bytes("a"), bytes("1")), Durability.OS);
    Snapshot snapshot = store.snapshot();
    Cursor cursor = snapshot.cursor(SCAN, KeyRange.ALL, false);
    snapshot.close();
    CompletableFuture<Void> closing = CompletableFuture.runAsync(store::close);
    assertThat(cursor.next()).isTrue();
    assertThat(cursor.value()).isEqualTo(bytes("1"));
    cursor.close();
    cursor.close();
    closing.get();
    assertThatThrownBy(cursor::key).isInstanceOf(DefraException.class);
  }

  @Test
  void theNativeLibraryIsUnpackedOnce() throws IOException {
    Path folder = NativeLibrary.unpack(directory.resolve("natives"));
    Path library;
    try (Stream<Path> files = Files.list(folder)) {
      library = files.findFirst().orElseThrow();
    }
    var unpacked = Files.getLastModifiedTime(library);
    assertThat(NativeLibrary.unpack(directory.resolve("natives"))).isEqualTo(folder);
    assertThat(Files.getLastModifiedTime(library)).isEqualTo(unpacked);
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).containsExactly(library);
    }
  }
}
