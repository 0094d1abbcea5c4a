package io.defradb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.ValueRange;
import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.overlay.MapChanges;
import io.defradb.db.overlay.Overlay;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.Value;
import io.defradb.event.EventBus;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.v019.policy.PolicyText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the contents of the files of an encrypted database after it was closed. */
@Tag("slow")
class DatabaseEngineTest {
  private static final Bytes KEY = Bytes.wrap(new byte[32]);
  private static final byte[] NAME = {'n'};
  private static final byte[] VALUE = {1, 2, 3};

  private final SecureRandom random = new SecureRandom();

  @TempDir Path folder;

  @Test
  void givenAWrite_whenTheDatabaseIsClosed_thenItSurvivesTheLossOfTheLogs() throws IOException {
    open().close();
    try (DatabaseEngine engine = open()) {
      engine.store().write(new WriteBatch().put(ColumnFamilies.LOCAL, NAME, VALUE), Durability.OS);
    }
    open().close();

    assertThat(valueWithoutLogs()).isEqualTo(VALUE);
  }

  @Test
  void givenOnlyALargeWrite_whenTheDatabaseIsClosed_thenItSurvivesTheLossOfTheLogs()
      throws IOException {
    try (DatabaseEngine engine = open();
        BulkWrite write = engine.store().beginBulk()) {
      var changes = new TreeMap<byte[], Overlay.Change>(Arrays::compareUnsigned);
      changes.put(NAME, new Overlay.Change(VALUE));
      write.add(ColumnFamilies.LOCAL, new MapChanges(changes));
      write.commit();
    }

    assertThat(valueWithoutLogs()).isEqualTo(VALUE);
  }

  @Test
  void givenARenewedFeed_whenTheLogsAreLost_thenTheOldIdDoesNotReturn() throws IOException {
    String old;
    try (DatabaseEngine engine = open()) {
      engine.store().write(new WriteBatch().put(ColumnFamilies.LOCAL, NAME, VALUE), Durability.OS);
      old = engine.feedState().feedId();
    }
    try (DatabaseEngine engine = open()) {
      engine.feedState().renew();
    }
    deleteLogs();

    try (DatabaseEngine engine = open()) {
      assertThat(engine.feedState().feedId()).isNotEqualTo(old);
    }
  }

  @Test
  void givenRunsThatChangeNothing_thenTheFirstWritesNoTableFileAndTheLogsStayFew()
      throws IOException {
    open().close();
    assertThat(files(".sst")).isEmpty();

    for (int run = 0; run < 25; run++) {
      open().close();
      assertThat(files(".log")).hasSizeLessThan(13);
    }
  }

  @Test
  void givenAClosedDatabase_whenTheMachineRestarts_thenItsFeedContinues() {
    String feedId;
    try (DatabaseEngine engine = open()) {
      feedId = engine.feedState().feedId();
    }

    try (KeyValueStore store = location().unseal(location().openFiles(), KEY, random)) {
      assertThat(FeedState.open(store, "another boot", random).feedId()).isEqualTo(feedId);
    }
  }

  @Test
  void givenAnIndex_whenItWasSortedInTheBackground_thenARestartKeepsItsOrder()
      throws InterruptedException {
    try (DatabaseEngine engine = open();
        Transaction transaction = engine.database().begin(false)) {
      CollectionVersion readings =
          new CollectionEditor().add(transaction, "type Reading { n: Int @index }").get(0);
      for (int i = 0; i < OrderLimits.DEFAULT.documentsMin(); i++) {
        transaction
            .writer(Principal.ANONYMOUS)
            .create(readings, Map.of("n", new Value.Int(i)), DocumentWriter.EncryptionChoice.NONE);
      }
      transaction.commit();
      var sorted = new CountDownLatch(1);
      engine.every(
          "Checking the order",
          Duration.ofMillis(20),
          () -> {
            if (hasOrder(engine)) {
              sorted.countDown();
            }
          });
      assertThat(sorted.await(2, TimeUnit.MINUTES)).isTrue();
    }
    try (DatabaseEngine engine = open()) {
      assertThat(hasOrder(engine)).isTrue();
    }
  }

  @Test
  void givenAPeriodicTask_whenItThrows_thenItIsCountedAndRunsAgain() throws InterruptedException {
    var runs = new CountDownLatch(3);
    try (DatabaseEngine engine = open()) {
      engine.every(
          "Failing",
          Duration.ofMillis(1),
          () -> {
            runs.countDown();
            if (runs.getCount() == 2) {
              throw new IllegalStateException("in a test");
            }
            if (runs.getCount() == 1) {
              throw new StackOverflowError();
            }
          });

      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
      assertThat(engine.taskFailures().counts()).containsEntry("Failing", 2L);
    }
  }

  private static boolean hasOrder(DatabaseEngine engine) {
    try (Transaction transaction = engine.database().begin(true)) {
      CollectionVersion readings = transaction.catalog().requireByName("Reading");
      var all =
          new ValueRange(
              readings,
              List.of(readings.indexOf("n")),
              List.of(),
              ValueRange.Bounds.NONE,
              ValueRange.Bounds.NONE,
              false);
      return transaction
              .documents(Principal.ANONYMOUS)
              .ranges(all.collection(), bytes -> {})
              .open(all)
          != null;
    }
  }

  private StoreLocation location() {
    return new StoreLocation(folder, null);
  }

  private DatabaseEngine open() {
    var settings =
        new EngineSettings(
            location(),
            Durability.OS,
            KEY,
            null,
            false,
            new PolicyText(),
            JsonFilters::parse,
            () -> {},
            PublicDocuments.REJECTED);
    return DatabaseEngine.open(
        location().openFiles(), settings, new EventBus(), InstantSource.system(), random);
  }

  private byte[] valueWithoutLogs() throws IOException {
    deleteLogs();
    try (DatabaseEngine engine = open();
        Snapshot snapshot = engine.store().snapshot()) {
      return snapshot.get(ColumnFamilies.LOCAL, NAME);
    }
  }

  private void deleteLogs() throws IOException {
    for (Path log : files(".log")) {
      Files.delete(log);
    }
  }

  private List<Path> files(String ending) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(it -> it.toString().endsWith(ending) && Files.isRegularFile(it))
          .sorted()
          .toList();
    }
  }
}
