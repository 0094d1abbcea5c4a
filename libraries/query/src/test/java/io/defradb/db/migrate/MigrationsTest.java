package io.defradb.db.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.AccessControl;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.Value;
import io.defradb.event.EventBus;
import io.defradb.lens.ItemSource;
import io.defradb.lens.LensConfig;
import io.defradb.lens.Lenses;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MigrationsTest {
  private static final int PATCHES = 5;

  private final CollectionEditor editor = new CollectionEditor();
  private final NotedLenses lenses = new NotedLenses();
  private final StoreDatabase database =
      StoreDatabase.open(
          new MemoryStore(),
          DatabaseOptions.of(
                  Durability.OS,
                  new WriteSettings(
                      new BlockFactory(null, IdleCoreExecutor.NONE),
                      new DocumentIndexes(new IndexKeys(null)),
                      WriteRandom.of(new Random(1)),
                      AccessControl.OPEN,
                      InstantSource.system()))
              .withLenses(lenses)
              .withBackground(Runnable::run),
          new EventBus());

  /** Lenses that change nothing and record their registrations. */
  private static final class NotedLenses implements Lenses {
    private final List<String> opened = new ArrayList<>();

    @Override
    public ItemSource open(LensConfig config, ItemSource source) {
      opened.add(config.modules().get(0).path());
      return source;
    }

    @Override
    public void register(String versionId, LensConfig config) {
      throw new AssertionError("no lens is given");
    }

    @Override
    public @Nullable LensConfig registered(String versionId) {
      return null;
    }

    @Override
    public boolean hasRegistered() {
      return false;
    }

    @Override
    public void reload() {}
  }

  private void create(Transaction transaction, int number) {
    CollectionVersion users = transaction.catalog().activeByName("User").orElseThrow();
    transaction
        .writer(Principal.ANONYMOUS)
        .create(users, Map.of("n", new Value.Int(number)), EncryptionChoice.NONE);
  }

  @Test
  void givenDocumentsOfManyVersions_whenRead_thenEachLensIsStartedOnce() {
    try (Transaction transaction = database.begin(false)) {
      editor.add(transaction, "type User { n: Int }");
      for (int i = 0; i < PATCHES; i++) {
        create(transaction, i);
        String field = "{\"Name\":\"f" + i + "\",\"Kind\":\"Int\"}";
        String patch = "[{\"op\":\"add\",\"path\":\"/User/Fields/-\",\"value\":" + field + "}]";
        String lens = "{\"Lenses\":[{\"Path\":\"" + i + "\"}]}";
        editor.patchSchemas(transaction, patch, lens, true);
      }
      transaction.commit();
    }
    var read = new ArrayList<Value>();
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion users = transaction.catalog().activeByName("User").orElseThrow();
      try (DocumentCursor documents =
          transaction.documents(Principal.ANONYMOUS).scan(users, null, false)) {
        for (var user = documents.next(); user != null; user = documents.next()) {
          read.add(user.value(users.indexOf("n")));
        }
      }
    }
    assertThat(read).hasSize(PATCHES).doesNotContain(Value.NULL);
    assertThat(lenses.opened).containsExactlyInAnyOrder("0", "1", "2", "3", "4");
  }

  @Test
  void givenFloatsWithExponents_whenALensPassesThemOn_thenEveryBitIsKept() {
    var sizes = new Value.Items(List.of(new Value.Float64(7e23), new Value.Float64(3e-7)));
    try (Transaction transaction = database.begin(false)) {
      editor.add(transaction, "type Star { sizes: [Float!] }");
      transaction
          .writer(Principal.ANONYMOUS)
          .create(
              transaction.catalog().requireByName("Star"),
              Map.of("sizes", sizes),
              EncryptionChoice.NONE);
      String patch =
          "[{\"op\":\"add\",\"path\":\"/Star/Fields/-\","
              + "\"value\":{\"Name\":\"name\",\"Kind\":\"String\"}}]";
      editor.patchSchemas(transaction, patch, "{\"Lenses\":[{\"Path\":\"same\"}]}", true);
      transaction.commit();
    }
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion stars = transaction.catalog().requireByName("Star");
      try (DocumentCursor documents =
          transaction.documents(Principal.ANONYMOUS).scan(stars, null, false)) {
        assertThat(documents.next().value(stars.indexOf("sizes"))).isEqualTo(sizes);
      }
    }
    assertThat(lenses.opened).containsExactly("same");
  }
}
