package io.defradb.db.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.testing.Seeds;
import io.defradb.v019.json.GoJsonWording;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An import restores every document and every reference of an export. */
@Tag("slow")
class BackupRoundTripTest {
  private static final String PERSON = "type Person { name: String boss: Person }";

  private final Map<String, DocId> docIds = new HashMap<>();

  /** The ways to import documents. */
  enum Way {
    ONE_TRANSACTION {
      @Override
      void read(Replica to, BackupSource file) throws IOException {
        try (Transaction transaction = to.database().begin(false)) {
          BackupImport.read(transaction, Principal.ANONYMOUS, file, new GoJsonWording(), false);
          transaction.commit();
        }
      }
    },
    BATCHES {
      @Override
      void read(Replica to, BackupSource file) throws IOException {
        readInBatches(to, file, Integer.MAX_VALUE);
      }
    };

    abstract void read(Replica to, BackupSource file) throws IOException;
  }

  /**
   * Imports in batches. {@code failAt} is the number of the transaction that fails because of a
   * full disk.
   */
  private static BatchedImport.Progress readInBatches(Replica to, BackupSource file, int failAt)
      throws IOException {
    var transactions =
        new HistoryRestore.Transactions() {
          private int count;

          @Override
          public <T> T transact(Function<Transaction, T> work) {
            try (Transaction transaction = to.database().begin(false)) {
              T result = work.apply(transaction);
              if (++count == failAt) {
                throw new DefraException(ErrorCode.STORAGE_FULL, "disk full");
              }
              transaction.commit();
              return result;
            }
          }
        };
    try (var batches =
        new BatchedImport(file, transactions, Principal.ANONYMOUS, new GoJsonWording(), false)) {
      while (batches.step()) {
        // Each step stores a batch.
      }
      return batches.progress();
    }
  }

  private static Replica replica(String sdl) {
    return new Replica(sdl, WriteRandom.of(new Random(1)), null);
  }

  private void create(Replica at, String collection, String name, String more) {
    String json = "{\"name\":\"" + name + "\"" + more + "}";
    docIds.put(name, at.create(collection, json, EncryptionChoice.NONE));
  }

  private void refer(Replica at, String collection, String from, String field, String to) {
    String json = "{\"" + field + "_id\":\"" + docIds.get(to).text() + "\"}";
    at.update(collection, docIds.get(from), json);
  }

  private static BackupSource export(Replica from) throws IOException {
    var file = new ByteArrayOutputStream();
    try (Transaction transaction = from.database().begin(true)) {
      var options = new ExportOptions(ExportOptions.Content.VALUES, false, false);
      new BackupExport(transaction, Principal.ANONYMOUS, List.of(), options).write(null, file);
    }
    return () -> new ByteArrayInputStream(file.toByteArray());
  }

  private static BackupSource file(String text) {
    return () -> new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns all documents, sorted, with names of other documents instead of their DocIDs. */
  private static List<String> documents(Replica at) {
    Map<String, String> names = new HashMap<>();
    at.state()
        .values()
        .forEach(all ->
            all.forEach(document ->
                names.put(document.path("_docID").asText(), document.path("name").asText())));
    return at.state().values().stream()
        .flatMap(all -> all.stream().map(document -> described(document, names)))
        .sorted()
        .toList();
  }

  private static String described(JsonNode document, Map<String, String> names) {
    var members = new TreeMap<String, String>();
    document
        .properties()
        .forEach(member -> {
          String text = member.getValue().asText();
          if (!member.getKey().equals("_docID") && !member.getValue().isNull()) {
            members.put(member.getKey(), names.getOrDefault(text, text));
          }
        });
    return members.toString();
  }

  @ParameterizedTest
  @EnumSource
  void givenReferencesInCirclesAndToThemselves_whenImported_thenAllAreRestored(Way way)
      throws IOException {
    String sdl =
        "type Author { name: String book: Book @primary @relation(name: \"wrote\") "
            + "reviewed: [Book] @relation(name: \"reviews\") } "
            + "type Book { name: String author: Author @relation(name: \"wrote\") "
            + "reviewer: Author @primary @relation(name: \"reviews\") "
            + "sequel: Book @primary @relation(name: \"sequels\") "
            + "prequels: [Book] @relation(name: \"sequels\") }";
    Replica from = replica(sdl);
    for (int i = 0; i < 8; i++) {
      create(from, "Book", "book" + i, "");
      create(from, "Author", "author" + i, "");
    }
    for (int i = 0; i < 6; i++) {
      refer(from, "Author", "author" + i, "book", "book" + i);
      refer(from, "Book", "book" + i, "reviewer", "author" + (i + 1) % 6);
    }
    refer(from, "Book", "book1", "sequel", "book1");
    refer(from, "Book", "book7", "sequel", "book6");
    refer(from, "Book", "book7", "reviewer", "author0");
    Replica to = replica(sdl);

    way.read(to, export(from));

    assertThat(documents(to)).isEqualTo(documents(from)).hasSize(16);
    assertThat(documents(to).toString())
        .contains("{_deleted=false, name=book1, reviewer_id=author2, sequel_id=book1}");
  }

  @ParameterizedTest
  @EnumSource
  void givenLongChainsAndRings_whenImported_thenAllReferencesAreRestored(Way way)
      throws IOException {
    Replica from = replica(PERSON);
    int count = 700;
    for (int i = 0; i < 2 * count; i++) {
      create(from, "Person", "p" + i, "");
    }
    for (int i = 0; i < count; i++) {
      refer(
          from, "Person", "p" + i, "boss", "p" + (i + 1)); // ends at the first document of the ring
      refer(from, "Person", "p" + (count + i), "boss", "p" + (count + (i + 1) % count));
    }
    Replica to = replica(PERSON);

    way.read(to, export(from));

    assertThat(documents(to)).isEqualTo(documents(from)).hasSize(2 * count);
  }

  /** The DocIDs in the file belong to another collection, so each document gets a new one. */
  @ParameterizedTest
  @EnumSource
  void givenACollectionWithOneFieldMore_whenImported_thenReferencesFollowTheNewDocIds(Way way)
      throws IOException {
    Replica from = replica(PERSON);
    for (int i = 0; i < 5; i++) {
      create(from, "Person", "p" + i, "");
    }
    for (int i = 0; i < 4; i++) {
      refer(from, "Person", "p" + i, "boss", "p" + (i + 1) % 4);
    }
    refer(from, "Person", "p4", "boss", "p4");
    Replica to = replica("type Person { name: String boss: Person age: Int }");

    way.read(to, export(from));

    assertThat(documents(to)).isEqualTo(documents(from)).hasSize(5);
  }

  @ParameterizedTest
  @EnumSource
  void givenDocumentsThatBecameTheSame_whenImported_thenAllAreThere(Way way) throws IOException {
    Replica from = replica("type Task { name: String }");
    for (String name : List.of("a", "b", "c")) {
      create(from, "Task", name, "");
    }
    from.update("Task", docIds.get("a"), "{\"name\":\"c\"}");
    from.update("Task", docIds.get("b"), "{\"name\":\"c\"}");
    Replica to = replica("type Task { name: String }");

    way.read(to, export(from));

    assertThat(documents(to)).isEqualTo(documents(from)).hasSize(3);
  }

  /**
   * Returns the documents as a graph that does not depend on their DocIDs: for each document, what
   * its references reach in {@code steps}, and whether they lead back to it.
   */
  private static List<Integer> graph(Replica at, int steps) {
    Map<String, JsonNode> documents = new HashMap<>();
    at.state()
        .values()
        .forEach(all -> all.forEach(each -> documents.put(each.path("_docID").asText(), each)));
    Map<String, Integer> reached = new HashMap<>();
    for (int step = 0; step <= steps; step++) {
      Map<String, Integer> next = new HashMap<>();
      documents.forEach((docId, document) -> {
        var members = new TreeMap<String, Object>();
        document
            .properties()
            .forEach(member -> {
              String text = member.getValue().asText();
              if (text.equals(docId)) {
                members.put(member.getKey(), "itself");
              } else if (documents.containsKey(text)) {
                members.put(member.getKey(), reached.getOrDefault(text, 0));
              } else if (!member.getValue().isNull()) {
                members.put(member.getKey(), text);
              }
            });
        next.put(docId, members.toString().hashCode());
      });
      reached.putAll(next);
    }
    return reached.values().stream().sorted().toList();
  }

  @ParameterizedTest
  @EnumSource
  void givenEqualDocumentsInARing_whenImported_thenEachRefersToTheOther(Way way)
      throws IOException {
    String sdl =
        "type Person { name: String boss: Person state: String @default(string: \"new\") }";
    Replica from = replica(sdl);
    create(from, "Person", "x", ",\"state\":null");
    DocId first = docIds.get("x");
    create(from, "Person", "x", ",\"state\":null,\"boss_id\":\"" + first.text() + "\"");
    from.update("Person", first, "{\"boss_id\":\"" + docIds.get("x").text() + "\"}");
    Replica to = replica(sdl);

    way.read(to, export(from));

    assertThat(graph(to, 2)).isEqualTo(graph(from, 2)).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource
  void givenALongChainOfEqualDocuments_whenImported_thenItIsTheSameChain(Way way)
      throws IOException {
    Replica from = replica(PERSON);
    int count = 700;
    create(from, "Person", "x", "");
    for (int i = 1; i < count; i++) {
      create(from, "Person", "x", ",\"boss_id\":\"" + docIds.get("x").text() + "\"");
    }
    Replica to = replica(PERSON);

    way.read(to, export(from));

    assertThat(graph(to, count))
        .isEqualTo(graph(from, count))
        .hasSize(count)
        .doesNotHaveDuplicates();
  }

  /** With an additional field no document gets the DocID that the export predicts. */
  @ParameterizedTest
  @CsvSource({
    "ONE_TRANSACTION, Address, ''",
    "BATCHES, Address, ''",
    "ONE_TRANSACTION, [Address], ''",
    "BATCHES, [Address], ''",
    "ONE_TRANSACTION, Address, age: Int",
    "BATCHES, Address, age: Int",
    "ONE_TRANSACTION, [Address], age: Int",
    "BATCHES, [Address], age: Int"
  })
  void givenDocumentsThatBecameEqual_whenImported_thenReferencesLeadToEachOfThem(
      Way way, String kind, String more) throws IOException {
    String users = "type User { name: String home: Address @primary MORE } ";
    String addresses = "type Address { name: String user: User MORE }";
    if (kind.startsWith("[")) {
      users = "type User { name: String home: Address MORE } ";
      addresses = "type Address { name: String users: [User] MORE }";
    }
    Replica from = replica((users + addresses).replace("MORE", ""));
    for (String name : List.of("a", "b", "c")) {
      create(from, "Address", name, "");
      String home = ",\"home_id\":\"" + docIds.get(name).text() + "\"";
      create(from, "User", "user" + (name.equals("c") ? "c" : ""), home);
    }
    from.update("Address", docIds.get("a"), "{\"name\":\"b\"}");
    from.update(
        "Address", docIds.get("c"), "{\"name\":\"a\"}"); // whose DocID belongs to another document
    Replica to = replica((users + addresses).replace("MORE", more));

    way.read(to, export(from));

    assertThat(homes(to)).isEqualTo(homes(from)).containsExactly("userb1", "userb1", "userca1");
  }

  /** Returns the names of users and addresses with the number of users at each address. */
  private static List<String> homes(Replica at) {
    Map<String, String> names = new HashMap<>();
    at.state()
        .get("Address")
        .forEach(each -> names.put(each.path("_docID").asText(), each.path("name").asText()));
    Map<String, Integer> counts = new HashMap<>();
    at.state()
        .get("User")
        .forEach(user -> counts.merge(user.path("home_id").asText(), 1, Integer::sum));
    return at.state().get("User").stream()
        .map(user -> {
          String home = user.path("home_id").asText();
          return user.path("name").asText() + names.get(home) + counts.get(home);
        })
        .sorted()
        .toList();
  }

  /**
   * With few names and many references most documents equal another one, or did before a change.
   */
  @ParameterizedTest
  @Seeds(count = 20)
  void givenRandomReferences_whenImportedAnyWay_thenTheyAreTheSameAndARepetitionAddsNothing(
      long seed) throws IOException {
    String sdl =
        "type A { name: String a: A @relation(name: \"aa\") b: B @relation(name: \"ab\") } "
            + "type B { name: String a: A @relation(name: \"ba\") b: B @relation(name: \"bb\") }";
    var random = new Random(seed);
    Replica from = replica(sdl);
    Map<String, List<DocId>> all = Map.of("A", new ArrayList<>(), "B", new ArrayList<>());
    for (int i = 0; i < 60; i++) {
      String collection = random.nextBoolean() ? "A" : "B";
      List<DocId> known = all.get(collection);
      String json = randomDocument(random, all);
      if (random.nextBoolean() && !known.isEmpty()) {
        from.update(collection, known.get(random.nextInt(known.size())), json);
      } else {
        try {
          known.add(from.create(collection, json, EncryptionChoice.NONE));
        } catch (DefraException exists) {
          assertThat(exists.code()).isEqualTo(ErrorCode.DOCUMENT_EXISTS);
        }
      }
    }
    BackupSource file = export(from);
    int count = all.get("A").size() + all.get("B").size();

    for (Way way : Way.values()) {
      for (String more : List.of("", " age: Int")) {
        Replica to = replica(sdl.replace("name: String", "name: String" + more));
        way.read(to, file);
        assertThat(graph(to, count)).as(way + more).isEqualTo(graph(from, count));
        assertThat(readInBatches(to, file, Integer.MAX_VALUE).existing()).isEqualTo(count);
        assertThat(graph(to, count)).as("repeated").isEqualTo(graph(from, count));
      }
    }
    var before = from.state();
    assertThat(readInBatches(from, file, Integer.MAX_VALUE).existing()).isEqualTo(count);
    assertThat(from.state()).isEqualTo(before);
  }

  private static String randomDocument(Random random, Map<String, List<DocId>> all) {
    var json = new StringBuilder("{\"name\":\"" + random.nextInt(2) + "\"");
    for (String collection : List.of("A", "B")) {
      List<DocId> known = all.get(collection);
      if (!known.isEmpty() && random.nextInt(3) > 0) {
        String docId = known.get(random.nextInt(known.size())).text();
        json.append(",\"" + collection.toLowerCase(Locale.ROOT) + "_id\":\"" + docId + "\"");
      }
    }
    return json.append('}').toString();
  }

  /**
   * One document was changed, one changed to the former content of another one, one deleted, and
   * one is unchanged.
   */
  @Test
  void givenAnExportOfTheSameNode_whenImportedInBatches_thenNothingChanges() throws IOException {
    Replica node = replica(PERSON);
    for (String name : List.of("a", "b", "c", "d", "e")) {
      create(node, "Person", name, "");
    }
    refer(node, "Person", "d", "boss", "a");
    refer(node, "Person", "a", "boss", "b");
    node.update("Person", docIds.get("a"), "{\"name\":\"new\"}");
    node.update("Person", docIds.get("b"), "{\"name\":\"a\"}");
    node.update("Person", docIds.get("c"), "{\"name\":\"gone\"}");
    BackupSource file = export(node);
    node.delete("Person", docIds.get("c"));
    var before = node.state();

    assertThat(readInBatches(node, file, Integer.MAX_VALUE))
        .isEqualTo(new BatchedImport.Progress(5, 5, 5));

    assertThat(node.state()).isEqualTo(before);
  }

  /** The order of the two documents in the file does not matter. */
  @ParameterizedTest
  @CsvSource({"a, b", "b, a"})
  void givenANodeThatHasOneOfTwoDocuments_whenTheOtherNowHasItsFirstValues_thenEachIsThereOnce(
      String first, String second) throws IOException {
    Replica from = replica(PERSON);
    create(from, "Person", first, "");
    create(from, "Person", second, "");
    from.update("Person", docIds.get(first), "{\"name\":\"new\"}");
    from.update("Person", docIds.get(second), "{\"name\":\"" + first + "\"}");
    Replica to = replica(PERSON);
    create(to, "Person", first, "");
    to.update("Person", docIds.get(first), "{\"name\":\"new\"}");

    BatchedImport.Progress progress = readInBatches(to, export(from), Integer.MAX_VALUE);

    assertThat(documents(to)).isEqualTo(documents(from));
    assertThat(progress.existing()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void givenAFieldSetToNull_whenImported_thenItHasNoDefault(Way way) throws IOException {
    String sdl = "type Task { name: String state: String @default(string: \"new\") }";
    Replica from = replica(sdl);
    create(from, "Task", "a", "");
    create(from, "Task", "b", ",\"state\":null");
    Replica to = replica(sdl);

    way.read(to, export(from));

    assertThat(documents(to)).isEqualTo(documents(from));
    assertThat(documents(to).get(1)).doesNotContain("state");
  }

  @ParameterizedTest
  @EnumSource
  void givenAFieldThatTheExportDoesNotKnow_whenImported_thenItHasItsDefault(Way way)
      throws IOException {
    Replica from = replica("type Task { name: String }");
    create(from, "Task", "a", "");
    Replica to = replica("type Task { name: String state: String @default(string: \"new\") }");

    way.read(to, export(from));

    assertThat(documents(to).get(0)).contains("state", "new");
  }

  /** The Go node derives a DocID from only the length of a list that can contain null. */
  @ParameterizedTest
  @EnumSource
  void givenListsWithOneDocIdOfTheGoNode_whenImportedTwice_thenTheFirstKeepsItAndBothAreThere(
      Way way) throws IOException {
    Replica to = replica("type Order { items: [String] }");
    DocId former =
        DocIds.deriveFormer(
            Map.of("items", new Value.Items(List.of(new Value.Text("x")))),
            name -> FieldKind.NILLABLE_STRING_ARRAY,
            to.collectionId("Order"));

    for (String item : List.of("soup", "steak", "soup", "steak")) {
      String text = "{'Order':[{'_docID':'%1$s','_docIDNew':'%1$s','items':['%2$s']}]}";
      way.read(to, file(text.formatted(former.text(), item).replace('\'', '"')));
    }

    assertThat(to.state().get("Order"))
        .hasSize(2)
        .filteredOn(order -> order.path("_docID").asText().equals(former.text()))
        .singleElement()
        .asString()
        .contains("soup");
  }

  /** Exports write them with and without exponents. */
  @ParameterizedTest
  @Seeds(count = 3)
  void givenFloatsOfAllSizes_whenImported_thenEveryBitAndDocIdIsTheSame(long seed)
      throws IOException {
    String sdl = "type Reading { f: Float64 s: Float32 l: [Float64!] j: JSON }";
    Replica from = replica(sdl);
    var random = new Random(seed);
    try (Transaction transaction = from.database().begin(false)) {
      var readings = transaction.catalog().activeByName("Reading").orElseThrow();
      for (int i = 0; i < 500; i++) {
        var number = new Value.Float64(i == 0 ? 7e23 : finite(random));
        float single = Float.intBitsToFloat(random.nextInt());
        transaction
            .writer(Principal.ANONYMOUS)
            .create(
                readings,
                Map.of(
                    "f", number,
                    "s", new Value.Float32(Float.isFinite(single) ? single : -0.0f),
                    "l", new Value.Items(List.of(number, new Value.Float64(finite(random)))),
                    "j", new Value.Float64(finite(random))),
                EncryptionChoice.NONE);
      }
      transaction.commit();
    }
    Replica to = replica(sdl);

    Way.BATCHES.read(to, export(from));

    assertThat(to.state()).isEqualTo(from.state());
    assertThat(to.state().get("Reading")).hasSize(500);
  }

  private static double finite(Random random) {
    double number = Double.longBitsToDouble(random.nextLong());
    return Double.isFinite(number) ? number : random.nextInt(1_000) / 100.0;
  }

  @Test
  void givenAnInterruptedImport_whenRepeated_thenItIsCompleted() throws IOException {
    Replica from = replica(PERSON);
    for (int i = 0; i < 1_200; i++) {
      create(from, "Person", "p" + i, "");
    }
    refer(from, "Person", "p0", "boss", "p1");
    refer(from, "Person", "p1", "boss", "p0");
    BackupSource file = export(from);
    Replica to = replica(PERSON);

    int third = 3 + 2; // after one for each time the file is opened
    assertThatThrownBy(() -> readInBatches(to, file, third))
        .isInstanceOf(DefraException.class)
        .hasMessage("disk full");
    assertThat(readInBatches(to, file, Integer.MAX_VALUE))
        .isEqualTo(new BatchedImport.Progress(1_200, 1_000, 1_200));

    assertThat(documents(to)).isEqualTo(documents(from));
  }

  @Test
  void givenAFileThatIsCutOff_whenImportedInBatches_thenNothingIsStored() throws IOException {
    Replica to = replica(PERSON);
    String text = "{\"Person\":[" + "{\"name\":\"a\"},".repeat(600);

    assertThatThrownBy(() -> readInBatches(to, file(text), Integer.MAX_VALUE))
        .isInstanceOf(DefraException.class);

    assertThat(documents(to)).isEmpty();
  }

  @Test
  void givenManyDocuments_whenTheirDocIdsAreKeptInAFile_thenEachIsFound() throws IOException {
    try (var file = new DocIdMap(10)) {
      for (int i = 0; i < 1_000; i++) {
        file.add(docId(1, i), new ImportedDocuments.Imported(docId(2, i), docId(3, i)));
      }
      for (int i = 0; i < 1_000; i++) {
        assertThat(file.find(docId(1, i)))
            .isEqualTo(new ImportedDocuments.Imported(docId(2, i), docId(3, i)));
      }
      assertThat(file.find(docId(2, 1))).isNull();
    }
  }

  /** Returns a DocID whose UUID begins at one of a few slots. */
  private static DocId docId(int kind, int number) {
    return new DocId("bae-0000000%d-0000-0000-0000-%012d".formatted(kind, number));
  }
}
