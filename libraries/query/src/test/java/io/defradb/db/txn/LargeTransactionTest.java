package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.AccessControl;
import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.view.StoredViewQueries;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.query.RequestRunner;
import io.defradb.query.operator.QueryLimits;
import io.defradb.request.Request;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexDescription.IndexedField;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import io.defradb.storage.sealed.SealedStore;
import io.defradb.v019.Dialect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that are written to disk after a few changes. */
@Tag("long")
class LargeTransactionTest {
  private static final int DOCUMENTS = 60;
  private static final int CHANGES_MAX = 200;

  private static final TransactionLimits LIMITS =
      new TransactionLimits(1 << 20, 16 << 10, CHANGES_MAX);

  @TempDir Path folder;
  private KeyValueStore store;
  private WriteSettings settings;
  private StoreDatabase database;
  private Runnable whileFilesAreWritten = () -> {};
  private Runnable beforeWrite = () -> {};
  private Runnable beforeScratchWrite = () -> {};

  @BeforeEach
  void open() {
    List<ColumnFamily> columns = new ArrayList<>(ColumnFamilies.ALL);
    columns.add(SealedStore.COLUMN);
    store =
        new StoreWithHook(
            SealedStore.open(
                RocksDbStore.open(folder.resolve("data"), columns, RocksDbSettings.DEFAULT),
                Bytes.wrap(new byte[32]),
                new SecureRandom()),
            () -> whileFilesAreWritten.run(),
            () -> beforeWrite.run(),
            () -> beforeScratchWrite.run());
    settings =
        new WriteSettings(
            new BlockFactory(
                Identity.generate(KeyType.ED25519, new Random(1)).privateKey(),
                IdleCoreExecutor.NONE),
            new DocumentIndexes(new IndexKeys(new byte[32])),
            WriteRandom.of(new Random(2)),
            AccessControl.OPEN,
            InstantSource.system());
    openDatabase();
    try (Transaction transaction = database.begin(false)) {
      new CollectionEditor()
          .add(
              transaction,
              "type User { name: String @index age: Int @index(unique: true) }"
                  + " type Event @branchable { text: String }");
      transaction.commit();
    }
  }

  private void openDatabase() {
    database =
        StoreDatabase.open(
            store, DatabaseOptions.of(Durability.OS, settings).withLimits(LIMITS), new EventBus());
  }

  @AfterEach
  void closeSoundStore() {
    StoreAudit.run(store, database);
    database.close();
    store.close();
    assertThat(folder.resolve("data").resolve("large")).doesNotExist();
    assertThat(folder.resolve("data").resolve("scratch").toFile().list()).isNullOrEmpty();
  }

  private void change(BiConsumer<Transaction, DocumentWriter> change) {
    try (Transaction transaction = database.begin(false)) {
      change.accept(transaction, transaction.writer(Principal.ANONYMOUS));
      transaction.commit();
    }
  }

  private static CollectionVersion collection(Transaction transaction, String name) {
    return transaction.catalog().activeByName(name).orElseThrow();
  }

  private static Map<String, Value> user(int number) {
    return Map.of("name", new Value.Text("old"), "age", new Value.Int(number));
  }

  private List<DocId> createUsers() {
    List<DocId> docIds = new ArrayList<>();
    change((transaction, writer) -> {
      for (int i = 0; i < DOCUMENTS; i++) {
        docIds.add(writer.create(collection(transaction, "User"), user(i), EncryptionChoice.NONE));
      }
    });
    return docIds;
  }

  private static List<String> names(Transaction transaction) {
    List<String> names = new ArrayList<>();
    CollectionVersion users = collection(transaction, "User");
    int place = users.indexOf("name");
    try (DocumentCursor cursor =
        transaction.documents(Principal.ANONYMOUS).scan(users, null, false)) {
      for (StoredDocument next = cursor.next(); next != null; next = cursor.next()) {
        names.add(((Value.Text) next.value(place)).value());
      }
    }
    return names;
  }

  private long newestSeq() {
    try (Transaction transaction = database.begin(true)) {
      return transaction.log().newestSeq();
    }
  }

  @Test
  void givenAViewWithMoreRowsThanFitIntoMemory_whenItIsRefreshed_thenItHasAllOfThem() {
    List<DocId> docIds = createUsers();
    var editor = new CollectionEditor();
    var views = new StoredViewQueries(new GraphqlParser());
    RequestRunner runner = Dialect.newRequestRunner(new QueryLimits(8 << 10, 1 << 20), views);
    String text = IntStream.range(0, 50).mapToObj(i -> "n" + i).collect(Collectors.joining(" "));
    String query = "User { " + text.replaceAll("(n\\d+)", "$1: name") + " }";
    String sdl = "type Row @materialized { " + text.replaceAll("(n\\d+)", "$1: String") + " }";
    change((transaction, writer) ->
        editor.addView(transaction, sdl, catalog -> views.source(query, null, catalog)));

    change((transaction, writer) -> runner.refresh(collection(transaction, "Row"), transaction));
    assertThat(rows(runner)).isEqualTo(DOCUMENTS);

    change((transaction, writer) ->
        docIds
            .subList(1, DOCUMENTS)
            .forEach(id -> writer.delete(collection(transaction, "User"), id)));
    change((transaction, writer) -> runner.refresh(collection(transaction, "Row"), transaction));
    assertThat(rows(runner)).isEqualTo(1);
  }

  private int rows(RequestRunner runner) {
    var json = new JsonWriter();
    try (Transaction transaction = database.begin(true)) {
      Request request =
          new GraphqlParser()
              .parse("{ Row { n0 } }", null, Map.of(), transaction.catalog())
              .asked();
      runner.run(request, transaction, Principal.ANONYMOUS, json);
    }
    return new String(json.toBytes(), StandardCharsets.UTF_8).split("n0", -1).length - 1;
  }

  @Test
  void givenAnUpdateOfManyDocuments_thenItsTransactionSeesItAndOthersDoAfterTheCommit() {
    List<DocId> docIds = createUsers();
    long before = newestSeq();
    try (Transaction transaction = database.begin(false)) {
      DocumentWriter writer = transaction.writer(Principal.ANONYMOUS);
      CollectionVersion users = collection(transaction, "User");
      docIds.forEach(docId -> writer.update(users, docId, Map.of("name", new Value.Text("new"))));
      writer.delete(users, docIds.get(0));

      assertThat(names(transaction)).hasSize(DOCUMENTS - 1).containsOnly("new");
      try (Transaction other = database.begin(true)) {
        assertThat(names(other)).hasSize(DOCUMENTS).containsOnly("old");
        assertThat(other.log().newestSeq()).isEqualTo(before);
      }
      transaction.commit();
    }
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).hasSize(DOCUMENTS - 1).containsOnly("new");
      assertThat(transaction.log().newestSeq()).isEqualTo(before + DOCUMENTS + 1);
    }
  }

  @Test
  void givenBlocksOfALargeTransaction_thenItReadsThemBeforeTheCommitAndOthersAfterIt() {
    List<DocId> docIds = createUsers();
    change((transaction, writer) -> {
      CollectionVersion users = collection(transaction, "User");
      docIds.forEach(docId -> writer.update(users, docId, Map.of("age", Value.NULL)));
      docIds.forEach(docId -> assertThat(height(transaction, docId)).isEqualTo(2));
    });
    try (Transaction transaction = database.begin(true)) {
      docIds.forEach(docId -> assertThat(height(transaction, docId)).isEqualTo(2));
    }
  }

  private static long height(Transaction transaction, DocId docId) {
    var head = transaction.commits().heads(docId).orElseThrow().composite().get(0);
    return transaction.commits().block(head).orElseThrow().delta().priority();
  }

  /** The second half of the documents takes its keys from blocks that are no longer in memory. */
  @Test
  void givenEncryptedDocuments_whenCreatedAndChangedInOneLargeTransaction_thenAllCanBeRead() {
    var encryption = new EncryptionChoice(true, Set.of());
    change((transaction, writer) -> {
      CollectionVersion users = collection(transaction, "User");
      List<DocId> docIds = new ArrayList<>();
      for (int i = 0; i < DOCUMENTS; i++) {
        docIds.add(writer.create(users, user(i), encryption));
      }
      docIds.forEach(docId -> writer.update(users, docId, Map.of("name", new Value.Text("new"))));
    });
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).hasSize(DOCUMENTS).containsOnly("new");
      try (LogReader.Entries entries = transaction.log().after(0)) {
        for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
          if (entry.kind() == LogEntry.Kind.DOCUMENT) {
            assertThat(transaction.commits().block(entry.cid()).orElseThrow().encryption())
                .as("key of %s", entry)
                .isNotNull();
          }
        }
      }
    }
  }

  @Test
  void givenACollectionWithDocuments_whenReplacedInALargeTransaction_thenOnlyNewOnesAreThere() {
    createUsers();
    replaceUsers("new", DOCUMENTS);
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).hasSize(DOCUMENTS).containsOnly("new");
    }
  }

  /** Removes the collection with its documents, and adds both again in the same transaction. */
  private void replaceUsers(String name, int count) {
    change((transaction, writer) -> {
      var editor = new CollectionEditor();
      editor.remove(transaction, Principal.ANONYMOUS, List.of("User"), true);
      editor.add(transaction, "type User { name: String @index age: Int @index(unique: true) }");
      for (int i = 0; i < count; i++) {
        Map<String, Value> user = Map.of("name", new Value.Text(name), "age", new Value.Int(i));
        writer.create(collection(transaction, "User"), user, EncryptionChoice.NONE);
      }
    });
  }

  @Test
  void givenAFullDisk_whenOnlyDataOfARemovedCollectionAreLeft_thenTheCommitCountsAndAStartEndsIt() {
    createUsers();
    whileFilesAreWritten =
        () ->
            beforeWrite =
                () -> {
                  throw new DefraException(ErrorCode.STORAGE_FULL, "disk full");
                };

    replaceUsers("new", DOCUMENTS);

    whileFilesAreWritten = () -> {};
    beforeWrite = () -> {};
    Map<String, Long> removedUpTo = removedUpTo();
    database.close();
    openDatabase();
    assertThat(removedUpTo()).isEqualTo(removedUpTo).hasSize(1);
    StoreAudit.run(store, database);
  }

  private Map<String, Long> removedUpTo() {
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).hasSize(DOCUMENTS).containsOnly("new");
      return transaction.catalog().removedUpTo();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, DOCUMENTS})
  void givenAReader_whenItsDocumentsAreRemovedAndCreatedAgain_thenItStillHasTheirBlocks(int count) {
    List<DocId> docIds = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Map<String, Value> user = user(i);
      change((transaction, writer) ->
          docIds.add(writer.create(collection(transaction, "User"), user, EncryptionChoice.NONE)));
    }
    try (Transaction reader = database.begin(true)) {
      database.flush();
      replaceUsers("old", count);
      database.flush();
      docIds.forEach(docId -> assertThat(height(reader, docId)).isEqualTo(1));
    }
  }

  @Test
  void givenABranchableCollection_whenManyDocumentsAreCreated_thenItsChainHasThemAll() {
    change((transaction, writer) -> {
      for (int i = 0; i < DOCUMENTS; i++) {
        writer.create(
            collection(transaction, "Event"),
            Map.of("text", new Value.Text("event " + i)),
            EncryptionChoice.NONE);
      }
    });
    assertThat(newestSeq()).isEqualTo(2L * DOCUMENTS + 2); // two collections come first
  }

  @Test
  void givenAUniqueIndex_whenAnEarlierChangeLeftMemory_thenItsValueIsStillTaken() {
    assertThatThrownBy(() ->
            change((transaction, writer) -> {
              CollectionVersion users = collection(transaction, "User");
              for (int i = 0; i < DOCUMENTS; i++) {
                writer.create(users, user(i), EncryptionChoice.NONE);
              }
              writer.create(
                  users,
                  Map.of("name", new Value.Text("x"), "age", new Value.Int(0)),
                  EncryptionChoice.NONE);
            }))
        .hasMessageContaining("violates unique index");
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).isEmpty();
    }
  }

  @Test
  void givenManyDocuments_whenAnIndexIsBuiltAndDropped_thenBothAreOneTransactionEach() {
    createUsers();
    var index = new IndexDescription("ages", 3, List.of(new IndexedField("age", false)), false);
    change((transaction, writer) ->
        transaction.catalog().createIndex(collection(transaction, "User"), index));
    StoreAudit.run(store, database);
    change((transaction, writer) ->
        transaction.catalog().dropIndex(collection(transaction, "User"), "ages"));
  }

  @Test
  void givenAFullDisk_whenTheDropOfAnIndexFails_thenWhatIsCommittedFitsTogether() {
    createUsers();
    createEvents();
    change((transaction, writer) -> {
      CollectionVersion users = collection(transaction, "User");
      String index = users.indexes().get(0).name();
      beforeScratchWrite = this::failOnce;
      assertThatThrownBy(() -> transaction.catalog().dropIndex(users, index))
          .hasMessageContaining("disk full");
    });
    StoreAudit.run(store, database);
  }

  private void failOnce() {
    beforeScratchWrite = () -> {};
    throw new DefraException(ErrorCode.STORAGE_FULL, "disk full");
  }

  @Test
  void givenAConflict_whenTheSmallerTransactionCommitsFirst_thenTheLargeOneLeavesNothing() {
    List<DocId> docIds = createUsers();
    long before = newestSeq();
    assertThatThrownBy(() ->
            change((transaction, writer) -> {
              CollectionVersion users = collection(transaction, "User");
              docIds.forEach(docId -> writer.delete(users, docId));
              change((other, otherWriter) ->
                  otherWriter.update(users, docIds.get(0), Map.of("name", new Value.Text("x"))));
            }))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TXN_CONFLICT));
    assertThat(newestSeq()).isEqualTo(before + 1);
  }

  @Test
  void givenAConflict_whenTheLargeTransactionCommitsFirst_thenTheSmallerOneIsRefused() {
    List<DocId> docIds = createUsers();
    assertThatThrownBy(() ->
            change((transaction, writer) -> {
              CollectionVersion users = collection(transaction, "User");
              writer.update(users, docIds.get(1), Map.of("name", new Value.Text("x")));
              change((other, otherWriter) ->
                  docIds.forEach(docId -> otherWriter.delete(users, docId)));
            }))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TXN_CONFLICT));
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).isEmpty();
    }
  }

  /** Other transactions do not wait for a large one that has not reserved sequence numbers. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void givenOthersThatCommitWhileALargeTransactionIsWritten_thenTheLogHasAllOfThemWithoutAGap(
      int others) {
    List<DocId> docIds = createUsers();
    long before = newestSeq();
    whileFilesAreWritten =
        () -> {
          whileFilesAreWritten = () -> {};
          for (int i = 0; i < others; i++) {
            createUser("other " + i);
          }
        };
    var spills = new AtomicInteger();
    beforeScratchWrite = spills::incrementAndGet;
    var rest = new ArrayDeque<>(docIds);
    change((transaction, writer) -> {
      // At least three updates remain in memory, which leaves three numbers to the others.
      for (int afterSpill = 0; afterSpill < 4; afterSpill += spills.get() > 0 ? 1 : 0) {
        writer.update(
            collection(transaction, "User"), rest.pop(), Map.of("name", new Value.Text("new")));
      }
    });

    assertThat(newestSeq()).isEqualTo(before + docIds.size() - rest.size() + others);
  }

  @Test
  void givenMoreCommitsOfOthersThanFitIn_whenALargeTransactionIsWritten_thenTheyWaitForIt()
      throws Exception {
    List<DocId> docIds = createUsers();
    var threads = new ArrayList<Thread>();
    whileFilesAreWritten =
        () -> {
          whileFilesAreWritten = () -> {};
          for (int i = 0; i < 20; i++) {
            String text = "other " + i;
            var thread = new Thread(() -> createUser(text));
            threads.add(thread);
            thread.start();
          }
        };
    long before = newestSeq();
    updateFirst(docIds, DOCUMENTS);
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(newestSeq()).isEqualTo(before + DOCUMENTS + 20);
  }

  @Test
  void givenSeveralLargeTransactionsAmongSmallOnes_whenCommittedAtOnce_thenTheLogHasAllOfThem()
      throws Exception {
    long before = newestSeq();
    int large = 4;
    int small = 40;
    List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < large; i++) {
      threads.add(new Thread(this::createEvents));
    }
    threads.add(
        new Thread(() -> {
          for (int i = 0; i < small; i++) {
            createUser("small " + i);
          }
        }));
    for (Thread thread : threads) {
      thread.setUncaughtExceptionHandler((at, failure) -> failures.add(failure));
      thread.start();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(failures).isEmpty();
    try (Transaction transaction = database.begin(true)) {
      assertThat(names(transaction)).hasSize(large * DOCUMENTS + small);
    }
    assertThat(newestSeq()).isEqualTo(before + (long) large * DOCUMENTS + small);
  }

  /** Creates documents that no other transaction changes. */
  private void createEvents() {
    String of = Thread.currentThread().getName();
    change((transaction, writer) -> {
      for (int i = 0; i < DOCUMENTS; i++) {
        writer.create(
            collection(transaction, "User"),
            Map.of("name", new Value.Text(of + " " + i)),
            EncryptionChoice.NONE);
      }
    });
  }

  private void createUser(String name) {
    change((transaction, writer) ->
        writer.create(
            collection(transaction, "User"),
            Map.of("name", new Value.Text(name)),
            EncryptionChoice.NONE));
  }

  private void updateFirst(List<DocId> docIds, int count) {
    change((transaction, writer) ->
        docIds
            .subList(0, count)
            .forEach(docId ->
                writer.update(
                    collection(transaction, "User"),
                    docId,
                    Map.of("name", new Value.Text("new")))));
  }

  /**
   * Runs one action when the first file of a bulk write is written, and another one before each
   * batch, also in scratch stores.
   */
  private record StoreWithHook(
      KeyValueStore store, Runnable action, Runnable beforeWrite, Runnable beforeScratchWrite)
      implements KeyValueStore {
    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      beforeWrite.run();
      store.write(batch, durability);
    }

    @Override
    public boolean hasScratch() {
      return store.hasScratch();
    }

    @Override
    public KeyValueStore openScratch() {
      return new StoreWithHook(store.openScratch(), action, beforeScratchWrite, () -> {});
    }

    @Override
    public BulkWrite beginBulk() {
      action.run();
      return store.beginBulk();
    }

    @Override
    public long sizeBytes() {
      return store.sizeBytes();
    }

    @Override
    public void close() {
      store.close();
    }
  }

  @Test
  void givenMoreChangesThanATransactionMayHave_thenTheyAreRefusedBeforeTheFirstOne() {
    try (Transaction transaction = database.begin(false)) {
      transaction.checkCapacity(CHANGES_MAX);
      assertThatThrownBy(() -> transaction.checkCapacity(CHANGES_MAX + 1))
          .hasMessageContaining("a transaction is too large")
          .hasMessageContaining("MaxChanges: " + CHANGES_MAX)
          .isInstanceOfSatisfying(
              DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
    }
  }

  @Test
  void givenValuesThatLeaveMemory_thenASealedStoreHasThemNowhereInClear() throws Exception {
    createUsers();
    try (Transaction transaction = database.begin(false)) {
      DocumentWriter writer = transaction.writer(Principal.ANONYMOUS);
      for (int i = 0; i < DOCUMENTS; i++) {
        writer.create(
            collection(transaction, "Event"),
            Map.of("text", new Value.Text("a secret " + i + " " + "x".repeat(20_000))),
            EncryptionChoice.NONE);
      }
      try (var files = Files.walk(folder)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
              .as("%s", file)
              .doesNotContain("a secret");
        }
      }
    }
  }
}
