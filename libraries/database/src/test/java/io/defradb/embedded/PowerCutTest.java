package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.NoticeStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies the files of an open database in the states that a power cut can leave. */
class PowerCutTest {
  private static final String MARK = "ACKNOWLEDGED";

  @TempDir Path running;
  @TempDir Path cut;
  private int count;

  private EmbeddedDatabase open() {
    EmbeddedDatabase database =
        EmbeddedDatabase.builder().directory(running).syncWrites(false).open();
    database.addSchema("type Reading { n: Int }");
    return database;
  }

  private void write(EmbeddedDatabase database) {
    database.collection("Reading").create(Map.of("n", ++count));
  }

  private static boolean isSynced(Path folder) throws IOException {
    ByteBuffer mark = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(MARK)));
    return mark.getLong(0) == mark.getLong(Long.BYTES);
  }

  private void copy(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(running)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = file.getFileName().toString();
        if (name.startsWith(prefix) && !name.startsWith("METADATA")) {
          Files.write(cut.resolve(name), Files.readAllBytes(file));
        }
      }
    }
  }

  @Test
  void givenNoSetting_whenAWriteReturns_thenItIsSynced() throws IOException {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(running)) {
      database.addSchema("type Reading { n: Int }");
      for (int round = 0; round < 8; round++) {
        write(database);
        assertThat(isSynced(running)).isTrue();
      }
    }
  }

  @Test
  void givenAWrite_thenItIsSyncedWithoutAReader() {
    try (EmbeddedDatabase database = open()) {
      write(database);

      await().atMost(Duration.ofSeconds(30)).until(() -> isSynced(running));
    }
  }

  @Test
  void givenASubscription_thenItsChangesAreSynced() throws Exception {
    try (EmbeddedDatabase database = open();
        ChangeSubscription changes = database.subscribe(ChangePosition.NEWEST)) {
      for (int round = 0; round < 8; round++) {
        write(database);
        assertThat(changes.next(Duration.ZERO)).isPresent();
        assertThat(isSynced(running)).isTrue();
      }
    }
  }

  @Test
  void givenAMarkAheadOfTheLog_whenOpened_thenPositionsContinueAndTheLossIsRecordedOnce()
      throws Exception {
    ChangePosition position;
    try (EmbeddedDatabase database = open();
        ChangeSubscription changes = database.subscribe(ChangePosition.NEWEST)) {
      do { // a periodic sync between the two copies makes the missing write a synced one
        write(database);
        position = changes.next(Duration.ZERO).orElseThrow().position();
        copy("");
        write(database);
        copy(MARK);
        assertThat(changes.next(Duration.ZERO)).isPresent();
      } while (isSynced(cut) && count < 100);
    }

    EmbeddedDatabase.open(cut).close();
    try (EmbeddedDatabase database = EmbeddedDatabase.open(cut);
        ChangeSubscription changes = database.subscribe(position)) {
      write(database);
      assertThat(changes.next(Duration.ZERO)).isPresent();
      assertThat(changes.next(Duration.ZERO)).isEmpty();
      List<AccountEntry> entries = database.runAlone(true, it -> new NoticeStore(it).entries());
      assertThat(entries)
          .map(AccountEntry::text)
          .singleElement()
          .asString()
          .startsWith("The last writes before a stop are lost (lost_on_disk).");
    }
  }
}
