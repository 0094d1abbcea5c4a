package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.cli.InProcessCli;
import io.defradb.crypto.KeyType;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.Frame;
import io.defradb.db.log.FrameWriter;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogRecord;
import io.defradb.engine.StoreLocation;
import io.defradb.node.testing.Findings;
import io.defradb.node.testing.Library;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code defradb verify} and {@code defradb repair}. */
@Tag("long")
class RepairCommandsTest {
  private static final String INTACT = "No damage found.\nexit 0";
  private static final String REPAIRED = "Repaired. Nothing was lost.\nexit 0";

  private static Library library;

  @TempDir Path root;
  private NodeConfig config;

  @BeforeAll
  static void fill(@TempDir Path folder) throws Exception {
    library = new Library(folder, 12);
  }

  @AfterAll
  static void stop() {
    library.close();
  }

  @BeforeEach
  void copy() throws IOException {
    config = library.copyTo(root);
  }

  /** Returns the output of a command, followed by its exit code. */
  private String run(String words) {
    var cli = new InProcessCli(root, Map.of("DEFRA_KEYRING_SECRET", TestNodes.SECRET));
    InProcessCli.Ran ran = cli.run(words + " --rootdir " + root);
    return ran.err() + new String(ran.out(), StandardCharsets.UTF_8) + "exit " + ran.exit();
  }

  private String verifyRunning() throws IOException {
    try (DefraNode node = DefraNode.start(config)) {
      return run("verify --url 127.0.0.1:" + node.httpAddress().getPort());
    }
  }

  /** Changes stored entries like a faulty program, so that all checksums are valid. */
  private void change(ColumnFamily column, BiConsumer<Cursor, WriteBatch> eachEntry) {
    StoreLocation location = StoreOpener.location(config);
    try (KeyValueStore store =
            location.unseal(
                location.openFiles(), NodeKeys.storedEncryption(config), new SecureRandom());
        Snapshot snapshot = store.snapshot();
        Cursor entries = snapshot.cursor(column, KeyRange.ALL, false)) {
      var batch = new WriteBatch();
      while (entries.next()) {
        eachEntry.accept(entries, batch);
      }
      assertThat(batch.isEmpty()).isFalse();
      store.write(batch, KeyValueStore.Durability.OS);
    }
  }

  private void changeTitle() {
    change(
        ColumnFamilies.STATE,
        (entry, batch) -> {
          String record = new String(entry.value(), StandardCharsets.ISO_8859_1);
          batch.put(
              ColumnFamilies.STATE,
              entry.key(),
              record.replace("book 5", "cook 5").getBytes(StandardCharsets.ISO_8859_1));
        });
  }

  /** Deletes the log entry that has created the book 3, whose counter was incremented later. */
  private void loseCommit() {
    Predicate<LogRecord> isLost =
        record -> record.blocks().stream().anyMatch(block -> text(block).contains("book 3"));
    change(
        LogKeys.ENTRIES,
        (entry, batch) -> {
          Frame frame = Frame.decode(LogKeys.seq(entry.key()), entry.value());
          if (frame.records().stream().anyMatch(isLost)) {
            byte[] rest = frame.without(isLost);
            if (rest == null) {
              batch.delete(LogKeys.ENTRIES, entry.key());
            } else {
              batch.put(LogKeys.ENTRIES, entry.key(), rest);
            }
          }
        });
  }

  private static String text(EncodedBlock block) {
    return new String(block.bytes(), StandardCharsets.ISO_8859_1);
  }

  private static EncodedBlock withOtherTitle(EncodedBlock block) {
    byte[] bytes = text(block).replace("book 5", "cook 5").getBytes(StandardCharsets.ISO_8859_1);
    return new EncodedBlock(block.cid(), bytes, null);
  }

  private void deleteTables(ColumnFamily column) throws IOException {
    DefraNode.start(config).close();
    int deleted = 0;
    for (Path table : Library.files(root.resolve("data"))) {
      String content = Files.readString(table, StandardCharsets.ISO_8859_1);
      if (table.toString().endsWith(".sst") && content.contains("name" + column.name())) {
        Files.delete(table);
        deleted++;
      }
    }
    assertThat(deleted).isPositive();
  }

  @Test
  void givenAnIntactStore_thenNothingIsReportedOrChanged() throws Exception {
    List<String> files = Library.listing(root.resolve("data"));

    assertThat(run("verify")).endsWith(INTACT);
    assertThat(run("repair")).endsWith(INTACT);

    assertThat(Library.listing(root.resolve("data"))).isEqualTo(files);
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(run("verify --url 127.0.0.1:" + node.httpAddress().getPort())).endsWith(INTACT);
      assertThat(run("repair")).contains("stop the node first");
    }
  }

  @Test
  void givenAWrongValue_thenItIsReportedAndRebuiltFromTheHistory() throws Exception {
    changeTitle();

    assertThat(verifyRunning())
        .contains("document Book bae-", "the field title differs from its history", "wrong entry")
        .endsWith("exit 1");
    assertThat(run("repair")).doesNotContain("new ID").endsWith(REPAIRED);

    library.assertComplete(root);
    assertThat(root.resolve("data/damaged-1")).doesNotExist();
  }

  @Test
  void givenNoDocumentsAndNoIndexEntries_thenBothAreReportedAndRebuiltFromTheLog()
      throws Exception {
    change(ColumnFamilies.INDEX, (entry, batch) -> batch.delete(ColumnFamilies.INDEX, entry.key()));
    assertThat(run("verify")).contains("an index lacks it").endsWith("exit 1");
    change(ColumnFamilies.STATE, (entry, batch) -> batch.delete(ColumnFamilies.STATE, entry.key()));
    assertThat(run("verify")).contains("it is missing").endsWith("exit 1");

    assertThat(run("repair")).endsWith(REPAIRED);

    library.assertComplete(root);
  }

  @Test
  void givenALostCommit_whenThePeerIsAbsentThenOfflineThenAvailable_thenOnlyTheLastRepairSucceeds()
      throws Exception {
    loseCommit();
    List<String> files = Library.listing(root.resolve("data"));
    assertThat(run("repair"))
        .contains("lost Book bae-", "\"sold\":5", "Nothing was changed")
        .endsWith("exit 1");
    assertThat(Library.listing(root.resolve("data"))).isEqualTo(files);

    try (var silent = new Socket()) { // reserves a port without listening
      silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String offline =
          library.peerAddress.replaceFirst("/tcp/\\d+", "/tcp/" + silent.getLocalPort());
      change(
          ColumnFamilies.LOCAL,
          (entry, batch) ->
              batch.deleteRange(ColumnFamilies.LOCAL, new byte[] {5}, new byte[] {6}));
      assertThat(run("repair --accept-loss --peer " + offline))
          .contains("failed", "lost Book bae-")
          .endsWith("exit 1");
    }
    assertThat(verifyRunning()).contains("lost Book bae-").endsWith("exit 1");

    assertThat(run("repair --peer " + library.peerAddress)).endsWith(REPAIRED);
    library.assertComplete(root);
  }

  @Test
  void givenALostCommit_whenTheLossIsAccepted_thenOnlyItsDocumentIsGone() throws Exception {
    loseCommit();

    assertThat(run("repair --accept-loss"))
        .contains("\"n\":3", "damaged-1", "new ID")
        .endsWith("exit 0");

    assertThat(run("verify")).endsWith(INTACT);
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(TestNodes.graphql(node, "{Book(filter:{n:{_lt:5}},order:{n:ASC}){n}}"))
          .contains("[{\"n\":0},{\"n\":2},{\"n\":4}]");
    }
  }

  @Test
  void givenLostLocalRecords_whenTheLossIsAccepted_thenTheNodeIsStillClosedToOthers()
      throws Exception {
    Person owner = Person.make(KeyType.SECP256K1);
    NodeConfig open = config;
    DefraNode.start(
            new NodeConfig(
                root,
                open.api(),
                open.store(),
                open.keys(),
                open.net(),
                new NodeConfig.Acp(true, "none", owner.identity()),
                5,
                true,
                null))
        .close();
    deleteTables(ColumnFamilies.LOCAL);

    assertThat(run("repair"))
        .contains("lost records of this node", "replicator")
        .endsWith("exit 1");
    assertThat(run("repair --accept-loss")).endsWith("exit 0");

    try (DefraNode node = DefraNode.start(config)) {
      String verify = "verify --url 127.0.0.1:" + node.httpAddress().getPort();
      assertThat(run(verify)).contains("not authorized").endsWith("exit 1");
      assertThat(run(verify + " -i " + owner.key())).endsWith(INTACT);
    }
  }

  @Test
  void givenSecretFields_thenARebuildKeepsThem_andLostOwnersPreventARepair() throws Exception {
    String query = "{Employee{name salary}}";
    try (var staff = new StaffNode(config)) {
      staff.addSchema("type Employee LINK { name: String salary: Int SECRET }");
      staff.update(StaffNode.OWNER, staff.create("Employee", "name:'e',salary:1"), "salary:2");
      assertThat(staff.ok("POST", "/storage/verify", "")).endsWith(Findings.NONE);
    }
    change(ColumnFamilies.STATE, (entry, batch) -> batch.delete(ColumnFamilies.STATE, entry.key()));
    assertThat(run("repair")).endsWith(REPAIRED);
    try (var staff = new StaffNode(config)) {
      assertThat(staff.query(StaffNode.OWNER, query)).contains("'salary':2");
      assertThat(staff.query(StaffNode.COLLEAGUE, query)).contains("[]");
    }

    deleteTables(ColumnFamilies.LOCAL);

    assertThat(run("repair --accept-loss"))
        .contains("the owners of protected documents are lost")
        .endsWith("exit 1");
  }

  @Test
  void givenEvictedDocumentsAndCutHistories_thenTheyAreNoDamage_andARepairKeepsThemRemoved()
      throws Exception {
    String keepers = "'keepers':['" + library.peerAddress + "']}";
    String books = library.responses.get(0);
    try (DefraNode node = DefraNode.start(TestNodes.networked(root, List.of()))) {
      Library.ok(node, "PUT", "/retention/Diary", "{'evictAfter':'1s'," + keepers);
      Library.ok(node, "PUT", "/retention/Book", "{'keepHistory':'1'," + keepers);
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() ->
              assertThat(Library.ok(node, "GET", "/retention", ""))
                  .contains("\"evictedDocuments\":2")
                  .containsPattern("\"cutCommits\":[1-9]"));
      assertThat(Library.ok(node, "POST", "/storage/verify", "")).endsWith(Findings.NONE);
    }

    assertThat(run("repair --force")).endsWith(REPAIRED);
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(Library.read(node)).contains(books, "{\"data\":{\"Diary\":[]}}");
    }

    deleteTables(ColumnFamilies.STATE);
    assertThat(run("repair --peer " + library.peerAddress)).endsWith(REPAIRED);
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(Library.read(node)).contains(books, "{\"data\":{\"Diary\":[]}}");
    }
  }

  @Test
  void givenAChangedBlock_thenItIsReportedAndFetchedAgain() throws Exception {
    change(
        LogKeys.ENTRIES,
        (entry, batch) -> {
          long key = LogKeys.seq(entry.key());
          var frame = new FrameWriter();
          for (LogRecord record : Frame.decode(key, entry.value()).records()) {
            frame.add(
                record.seq(),
                record.entries(),
                record.blocksOfFirst(),
                record.blocks().stream().map(RepairCommandsTest::withOtherTitle).toList(),
                record.impliesImage());
          }
          batch.put(LogKeys.ENTRIES, entry.key(), frame.finish(key));
        });

    assertThat(run("verify"))
        .contains("a block does not match its CID", "history Book bae-")
        .endsWith("exit 1");
    assertThat(run("repair --peer " + library.peerAddress)).endsWith(REPAIRED);

    library.assertComplete(root);
  }

  @Test
  void givenAnErasedDocumentThatThePeerStillHas_whenItsMarkerIsLost_thenItStaysErased()
      throws Exception {
    String query = "{Book(filter:{n:{_eq:7}}){_docID}}";
    try (DefraNode node = DefraNode.start(config)) {
      String docId =
          StaffNode.JSON.readTree(TestNodes.graphql(node, query)).findValue("_docID").asText();
      Library.ok(
          node, "POST", "/erasure/orders", "{'collection':'Book','docIDs':['" + docId + "']}");
      assertThat(Library.ok(node, "POST", "/storage/verify", "")).endsWith(Findings.NONE);
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> Library.ok(node, "GET", "/erasure/orders", "").contains("confirmed"));
    }
    assertThat(run("verify")).endsWith(INTACT);
    for (Path file : Library.files(root.resolve("data"))) {
      if (file.getFileName().toString().startsWith("MANIFEST-")) {
        Files.delete(file);
      }
    }

    assertThat(run("repair --accept-loss --peer " + library.peerAddress)).endsWith("exit 0");

    try (DefraNode node = DefraNode.start(config)) {
      assertThat(TestNodes.graphql(node, query)).contains("[]");
      assertThat(TestNodes.graphql(node, query.replace('7', '8'))).contains("bae-");
    }
  }

  @Test
  void givenALostCommit_whenAnOlderBackupHasIt_thenTheLaterCommitsAreKept() throws Exception {
    List<String> responses;
    try (DefraNode node = DefraNode.start(config)) {
      assertThat(run("backup create backups --url 127.0.0.1:" + node.httpAddress().getPort()))
          .endsWith("exit 0");
      Library.mutate(node, "update_Book(filter:{n:{_eq:3}},input:{sold:100})");
      responses = Library.read(node);
    }
    loseCommit();
    deleteTables(ColumnFamilies.ENCRYPTION);

    assertThat(run("repair --backup nothing")).endsWith("exit 1").doesNotContain("Rebuilt");
    assertThat(run("repair --backup backups")).endsWith(REPAIRED);

    try (DefraNode node = DefraNode.start(config)) {
      assertThat(Library.read(node)).isEqualTo(responses);
    }
  }

  @Test
  void givenAKillWhileTheFilesAreReplaced_thenTheNodeDoesNotStartUntilTheRepairIsRepeated()
      throws Exception {
    Path data = root.resolve("data");
    Files.move(
        library.copyTo(root.resolve("rebuilt")).store().directory(), data.resolve("repair.ready"));
    Files.move(
        data.resolve("CURRENT"),
        Files.createDirectory(data.resolve("damaged-1")).resolve("CURRENT"));

    assertThatThrownBy(() -> DefraNode.start(config))
        .hasMessageContaining("a repair was interrupted");
    assertThat(run("repair")).endsWith(REPAIRED);

    library.assertComplete(root);
  }

  @Test
  void givenASlowCheck_whenItsClientLeaves_thenAnotherCheckCanRun() throws Exception {
    try (DefraNode node = DefraNode.start(config)) {
      int port = node.httpAddress().getPort();
      String verify = "verify --url 127.0.0.1:" + port;
      try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
        client.setSoTimeout(60_000);
        client
            .getOutputStream()
            .write(
                "POST /api/v0/storage/verify?rate=1 HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 0\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
        assertThat(client.getInputStream().read()).isEqualTo('H');
        assertThat(run(verify)).contains("another check of the store is running");
      }
      await().atMost(Duration.ofMinutes(1)).until(() -> run(verify).endsWith(INTACT));
    }
  }
}
