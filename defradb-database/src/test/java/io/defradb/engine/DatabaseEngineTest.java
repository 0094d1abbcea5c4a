package io.defradb.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.event.EventBus;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.v019.policy.PolicyText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the files of an encrypted database contain after it was closed. */
class DatabaseEngineTest {
  private static final Bytes KEY = Bytes.wrap(new byte[32]);
  private static final byte[] NAME = {'n'};
  private static final byte[] VALUE = {1, 2, 3};

  private final SecureRandom random = new SecureRandom();

  @TempDir Path folder;

  @Test
  void givenAWrite_whenTheDatabaseIsClosed_thenItSurvivesTheLossOfTheLogs() throws IOException {
    try (DatabaseEngine engine = open()) {
      engine.store().write(new WriteBatch().put(ColumnFamilies.LOCAL, NAME, VALUE), Durability.OS);
    }
    for (Path log : files(".log")) {
      Files.delete(log);
    }

    try (DatabaseEngine engine = open();
        Snapshot snapshot = engine.store().snapshot()) {
      assertThat(snapshot.get(ColumnFamilies.LOCAL, NAME)).isEqualTo(VALUE);
    }
  }

  @Test
  void givenAnUnusedDatabase_whenItIsClosed_thenItWritesNoTableFile() throws IOException {
    List<Path> before;
    try (DatabaseEngine unused = open()) {
      await()
          .ignoreExceptionsInstanceOf(NoSuchFileException.class) // removed while they are read
          .until(this::areLogsEmpty);
      before = files(".sst");
    }

    assertThat(files(".sst")).isNotEmpty().isEqualTo(before);
  }

  @Test
  void givenAClosedDatabase_whenTheMachineRestarts_thenItsFeedContinues() {
    String feedId;
    try (DatabaseEngine engine = open()) {
      feedId = engine.feedState().feedId();
    }

    try (KeyValueStore store = location().unseal(location().openFiles(), KEY, random)) {
      assertThat(FeedState.open(store, Durability.OS, "another boot", random).feedId())
          .isEqualTo(feedId);
    }
  }

  private StoreLocation location() {
    return new StoreLocation(folder, null);
  }

  private DatabaseEngine open() {
    var settings =
        new EngineSettings(location(), Durability.OS, KEY, null, false, new PolicyText(), () -> {});
    return DatabaseEngine.open(
        location().openFiles(), settings, new EventBus(), InstantSource.system(), random);
  }

  private boolean areLogsEmpty() throws IOException {
    long bytes = 0;
    for (Path log : files(".log")) {
      bytes += Files.size(log);
    }
    return bytes == 0;
  }

  private List<Path> files(String ending) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(it -> it.toString().endsWith(ending) && Files.isRegularFile(it))
          .sorted()
          .toList();
    }
  }
}
