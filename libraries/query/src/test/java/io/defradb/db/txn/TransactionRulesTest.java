package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.AccessControl;
import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexDescription.IndexedField;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.memory.MemoryStore;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransactionRulesTest {
  private final StoreFixture fixture = StoreFixture.inMemory();

  @BeforeEach
  void addSchema() {
    fixture.addSchema("type User { name: String @index(unique: true) age: Int }");
  }

  @AfterEach
  void closeSoundStore() {
    StoreAudit.run(fixture.store(), fixture.database());
    fixture.close();
  }

  private static Map<String, Value> user(String name, long age) {
    return Map.of("name", new Value.Text(name), "age", new Value.Int(age));
  }

  @Test
  void givenACallThatFails_whenItsTransactionCommits_thenOnlyThatCallLeavesNothing() {
    CollectionVersion users = fixture.collection("User");
    DocId ann = fixture.create("User", user("Ann", 1));
    try (Transaction transaction = fixture.database().begin(false)) {
      DocumentWriter writer = transaction.writer(Principal.ANONYMOUS);
      DocId bob = writer.create(users, user("Bob", 2), EncryptionChoice.NONE);
      var encryption = new EncryptionChoice(true, java.util.Set.of());
      assertThatThrownBy(() -> writer.create(users, user("Ann", 3), encryption))
          .hasMessageContaining("violates unique index");
      assertThatThrownBy(() -> writer.update(users, bob, Map.of("name", new Value.Text("Ann"))))
          .hasMessageContaining("violates unique index");
      writer.update(users, ann, Map.of("age", new Value.Int(4)));
      transaction.commit();
    }
    assertThat(fixture.documents("User"))
        .extracting(document -> document.get("name") + " " + document.get("age"))
        .containsExactlyInAnyOrder("Ann 4", "Bob 2");
  }

  private static WriteSettings settings(AccessControl access) {
    return new WriteSettings(
        new BlockFactory(null, IdleCoreExecutor.NONE),
        new DocumentIndexes(new IndexKeys(null)),
        WriteRandom.of(new Random(3)),
        access,
        InstantSource.system());
  }

  /** A protected document without an owner would be accessible to everyone. */
  @Test
  void givenADocumentThatGetsNoOwner_whenItsTransactionCommits_thenItIsNotThere() {
    DocumentAccess refusing =
        (DocumentAccess)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DocumentAccess.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("registerCreated")) {
                    throw new DefraException(ErrorCode.TOO_LARGE, "a transaction is too large");
                  }
                  return method.invoke(DocumentAccess.OPEN, arguments);
                });
    CollectionVersion users = fixture.collection("User");
    try (var database =
            StoreDatabase.open(
                fixture.store(),
                DatabaseOptions.of(Durability.OS, settings(store -> refusing)),
                fixture.events());
        Transaction transaction = database.begin(false)) {
      DocumentWriter writer = transaction.writer(Principal.ANONYMOUS);
      assertThatThrownBy(() -> writer.create(users, user("Ann", 1), EncryptionChoice.NONE))
          .hasMessage("a transaction is too large");
      transaction.commit();
    }
    assertThat(fixture.documents("User")).isEmpty();
  }

  @Test
  void givenADocumentCreatedWhileAnIndexIsBuilt_whenBothCommit_thenTheIndexMissesNothing() {
    CollectionVersion users = fixture.collection("User");
    try (Transaction building = fixture.database().begin(false)) {
      building.catalog().createIndex(users, onAge());
      fixture.create("User", user("Late", 5));
      assertThatThrownBy(building::commit)
          .isInstanceOfSatisfying(
              DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TXN_CONFLICT));
    }
  }

  @Test
  void givenAnIndexThatIsCommittedFirst_whenADocumentIsCommitted_thenItConflicts() {
    CollectionVersion users = fixture.collection("User");
    try (Transaction writing = fixture.database().begin(false)) {
      writing.writer(Principal.ANONYMOUS).create(users, user("Late", 5), EncryptionChoice.NONE);
      try (Transaction building = fixture.database().begin(false)) {
        building.catalog().createIndex(users, onAge());
        building.commit();
      }
      assertThatThrownBy(writing::commit).hasMessage("transaction conflict. Please retry");
    }
  }

  @Test
  void givenAnotherTypeAddedMeanwhile_whenADocumentIsCommitted_thenTheyDoNotConflict() {
    try (Transaction writing = fixture.database().begin(false)) {
      writing
          .writer(Principal.ANONYMOUS)
          .create(fixture.collection("User"), user("Ann", 5), EncryptionChoice.NONE);
      fixture.addSchema("type Other { n: Int }");
      writing.commit();
    }
    assertThat(fixture.documents("User")).hasSize(1);
  }

  @Test
  void givenTwoOpenChangesOfTheCatalog_whenLookedAt_thenTheyHaveDifferentGenerations() {
    CollectionVersion users = fixture.collection("User");
    try (Transaction one = fixture.database().begin(false);
        Transaction other = fixture.database().begin(false)) {
      one.catalog().createIndex(users, onAge());
      long first = one.catalog().generation();
      other.catalog().dropIndex(users, users.indexes().get(0).name());
      assertThat(other.catalog().generation()).isNotEqualTo(first);
      CollectionVersion indexed = one.catalog().activeByName("User").orElseThrow();
      one.catalog().dropIndex(indexed, indexed.indexes().get(0).name());
      assertThat(one.catalog().generation()).isNotEqualTo(first);
    }
  }

  @Test
  void givenAUniqueIndexOverEqualValues_whenItCannotBeMade_thenNothingOfItIsLeft() {
    CollectionVersion users = fixture.collection("User");
    fixture.create("User", user("Ann", 1));
    fixture.create("User", user("Bob", 1));
    try (Transaction transaction = fixture.database().begin(false)) {
      var index = new IndexDescription("ages", 2, List.of(new IndexedField("age", false)), true);
      assertThatThrownBy(() -> transaction.catalog().createIndex(users, index))
          .hasMessageContaining("violates unique index");
      transaction.writer(Principal.ANONYMOUS).create(users, user("Cid", 3), EncryptionChoice.NONE);
      transaction.commit();
    }
    assertThat(fixture.collection("User").indexes()).hasSize(1);
  }

  @Test
  void givenTypesWhoseExtensionFails_whenTheTransactionCommits_thenNoneOfThemIsThere() {
    fixture.create("User", user("Ann", 1));
    fixture.create("User", user("Bob", 1));
    String sdl =
        "type Other {n: Int} extend type User {x: Int}"
            + " extend type User @index(unique: true, includes: [{field: \"age\"}])";
    try (Transaction transaction = fixture.database().begin(false)) {
      assertThatThrownBy(() -> new CollectionEditor().add(transaction, sdl))
          .hasMessageContaining("violates unique index");
      transaction
          .writer(Principal.ANONYMOUS)
          .create(users(transaction), user("Cid", 3), EncryptionChoice.NONE);
      transaction.commit();
    }
    try (Transaction transaction = fixture.database().begin(true)) {
      assertThat(transaction.catalog().all()).hasSize(1);
      assertThat(users(transaction).indexes()).hasSize(1);
    }
    assertThat(fixture.documents("User")).hasSize(3);
  }

  private static CollectionVersion users(Transaction transaction) {
    return transaction.catalog().requireByName("User");
  }

  @Test
  void givenAnIndexTooLargeToDrop_whenTheTransactionCommits_thenEveryDocumentIsFound() {
    var limits = new TransactionLimits(8 << 10, 8 << 10, 1_000);
    try (var store = new MemoryStore();
        var database =
            StoreDatabase.open(
                store,
                DatabaseOptions.of(Durability.OS, settings(AccessControl.OPEN)).withLimits(limits),
                new EventBus())) {
      CollectionVersion users;
      try (Transaction transaction = database.begin(false)) {
        String sdl = "type User {name: String @index}";
        users = new CollectionEditor().add(transaction, sdl).get(0);
        transaction.commit();
      }
      for (int i = 0; i < 100; i++) {
        try (Transaction transaction = database.begin(false)) {
          Map<String, Value> user = Map.of("name", new Value.Text("n" + i));
          transaction.writer(Principal.ANONYMOUS).create(users, user, EncryptionChoice.NONE);
          transaction.commit();
        }
      }
      try (Transaction transaction = database.begin(false)) {
        String name = users.indexes().get(0).name();
        assertThatThrownBy(() -> transaction.catalog().dropIndex(users, name))
            .hasMessageContaining("a transaction is too large");
        Map<String, Value> user = Map.of("name", new Value.Text("last"));
        transaction.writer(Principal.ANONYMOUS).create(users, user, EncryptionChoice.NONE);
        transaction.commit();
      }
      assertThat(StoreAudit.run(store, database).documents()).isEqualTo(101);
    }
  }

  @Test
  void givenTwoTransactionsAtOnce_whenBothTakeOneUniqueValue_thenOneConflicts() {
    CollectionVersion users = fixture.collection("User");
    try (Transaction one = fixture.database().begin(false);
        Transaction other = fixture.database().begin(false)) {
      one.writer(Principal.ANONYMOUS).create(users, user("Ann", 1), EncryptionChoice.NONE);
      other.writer(Principal.ANONYMOUS).create(users, user("Ann", 2), EncryptionChoice.NONE);
      one.commit();
      assertThatThrownBy(other::commit).hasMessage("transaction conflict. Please retry");
    }
  }

  @Test
  void givenAUniqueValueThatChanges_whenCommitted_thenNothingIsKeptOfTheFormerOne() {
    DocId docId = fixture.create("User", user("Ann", 1));
    fixture.update("User", docId, Map.of("name", new Value.Text("Bob")));
    int entries = 0;
    try (Snapshot snapshot = fixture.store().snapshot();
        Cursor cursor = snapshot.cursor(ColumnFamilies.INDEX, KeyRange.ALL, false)) {
      while (cursor.next()) {
        entries++;
      }
    }
    assertThat(entries).isEqualTo(1);
  }

  private static IndexDescription onAge() {
    return new IndexDescription("ages", 2, List.of(new IndexedField("age", false)), false);
  }
}
