package io.defradb.node.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.crypto.KeyType;
import io.defradb.lens.LensModules;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.JavaCommand;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code defradb migrate} between two nodes of this project. */
@Timeout(120)
@Tag("long")
class MigrationTest {
  private static final int DOCUMENTS = 200;
  private static final String POLICY =
      "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner +"
          + " reader\"},"
          + "\"update\":{\"expr\":\"owner\"},\"delete\":{\"expr\":\"owner\"}},\"relations\":{"
          + "\"owner\":{\"types\":[\"actor\"]},\"reader\":{\"types\":[\"actor\"]}}}}}";
  private static final String COMMITS =
      "{commits(order:{cid:ASC}){cid docID fieldName height delta signature{identity value}}}";

  @TempDir Path root;
  private DefraNode old;
  private DefraNode here;

  private void start() throws Exception {
    start(config -> config);
  }

  private void start(UnaryOperator<NodeConfig> change) throws Exception {
    old = DefraNode.start(change.apply(TestNodes.networked(root.resolve("old"), List.of())));
    here = DefraNode.start(change.apply(TestNodes.networked(root.resolve("new"), List.of())));
  }

  @AfterEach
  void stop() {
    old.close();
    here.close();
  }

  private static String address(DefraNode node) {
    return "127.0.0.1:" + node.httpAddress().getPort();
  }

  private MigrationRun migrate(String... flags) {
    return MigrationRun.of("http://" + address(old), address(here), flags);
  }

  private void assertSame(String query) throws Exception {
    assertThat(new MigrationWorkload(address(here), 0).graphql(query))
        .as(query)
        .isEqualTo(new MigrationWorkload(address(old), 0).graphql(query));
  }

  @Test
  void givenDocumentsOfAllKinds_whenMigrated_thenCollectionsHistoriesAndViewsAreEqual()
      throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 1);
    there.write(DOCUMENTS, 30);

    MigrationRun run = migrate();

    assertThat(run.exit()).as(run.toString()).isZero();
    assertThat(run.err()).contains(DOCUMENTS + " documents are equal");
    assertSame(COMMITS);
    assertSame("{Adult(order:{name:ASC}){name age}}");
    assertSame("{PetName(order:{name:ASC}){name}}");
    assertSame(
        "{Person(filter:{pets:{name:{_like:\"pet1%\"}}},order:{mail:ASC}){mail pets{name}}}");
    String versions = "/collections?get_inactive=true";
    assertThat(new MigrationWorkload(address(here), 1).send("GET", versions, ""))
        .isEqualTo(there.send("GET", versions, ""));
  }

  @Test
  void givenARunThatWasInterrupted_whenRunAgain_thenItContinuesAndCountsNothingTwice()
      throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 2);
    there.write(DOCUMENTS, 3);
    CompletableFuture<MigrationRun> first = CompletableFuture.supplyAsync(this::migrate);
    var now = new MigrationWorkload(address(here), 2);
    await()
        .ignoreExceptions()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> now.graphql("{Person{_docID}}").path("Person").size() > 0);
    here.close();
    assertThat(first.get().exit()).isEqualTo(1);
    here = DefraNode.start(TestNodes.networked(root.resolve("new"), List.of()));

    MigrationRun second = migrate();

    assertThat(second.exit()).as(second.toString()).isZero();
    assertSame(COMMITS);
    assertSame("{Person(showDeleted:true){_docID _deleted visits distance}}");
  }

  @Test
  void givenWritesAfterAMove_whenRunAgain_thenTheRestComesAlong() throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 3);
    there.write(20, 0);
    assertThat(migrate().exit()).isZero();
    String docId = there.graphql("{Person(limit:1){_docID}}").at("/Person/0/_docID").asText();
    there.graphql("mutation{update_Person(docID:\"" + docId + "\",input:{visits:5}){_docID}}");
    there.graphql("mutation{create_Pet(input:{name:\"late\"}){_docID}}");

    MigrationRun again = migrate();

    assertThat(again.exit()).as(again.toString()).isZero();
    assertThat(again.err())
        .contains("Person: 14 documents, 1 fetched", "Pet: 5 documents, 1 fetched");
    assertSame(COMMITS);
  }

  @Test
  void givenAnIndexOfTheNewNode_whenALaterVersionIsMigrated_thenDocumentsAreFoundByBoth()
      throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 0);
    there.send("POST", "/schema", "type Note {text: String n: Int @index}");
    there.send("POST", "/collections/Note", "{\"text\":\"x\",\"n\":1}");
    var now = new MigrationWorkload(address(here), 0);
    now.send("POST", "/schema", "type Note {text: String @index(unique: true) n: Int}");
    assertThat(migrate().exit()).isZero();
    there.send("POST", "/schema", "extend type Note {more: Int}");

    MigrationRun again = migrate();

    assertThat(again.exit()).as(again.toString()).isZero();
    assertSame("{Note(filter:{text:{_eq:\"x\"}}){n more}}");
    assertSame("{Note(filter:{n:{_eq:1}}){text more}}");
    assertThat(now.graphql("{Note(filter:{n:{_eq:1}}){text}}").path("Note")).hasSize(1);
    assertThat(now.send("GET", "/collections?name=Note", "")).contains("\"Unique\":true");
  }

  @Test
  void givenAnotherCollectionOfThatName_whenMigrated_thenNothingIsMoved() throws Exception {
    start();
    new MigrationWorkload(address(old), 0)
        .send("POST", "/schema", "type A {x: Int} type B {x: Int}");
    new MigrationWorkload(address(here), 0).send("POST", "/schema", "type B {y: Int}");

    MigrationRun run = migrate();

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("collection already exists. Name: B");
    assertThat(new MigrationWorkload(address(here), 0).send("GET", "/collections?name=A", ""))
        .isEqualTo("[]\n");
  }

  @Test
  void givenReplicatorsOfTheOldNode_whenMigrated_thenOnlyTheOneToAnotherNodeIsProposed()
      throws Exception {
    start();
    TestNodes.sendRequest(old, "POST", "/api/v0/schema", "type Memo { text: String }");
    NodeConfig config = TestNodes.networked(root.resolve("other"), List.of());
    try (DefraNode other = DefraNode.start(config)) {
      for (DefraNode target : List.of(here, other)) {
        String body = "{\"Info\":" + peerInfo(target) + "}";
        assertThat(TestNodes.sendRequest(old, "POST", "/api/v0/p2p/replicators", body).statusCode())
            .isEqualTo(200);
      }
      assertThat(migrate().exit()).isEqualTo(1);
      MigrationRun run = migrate("--partial");
      assertThat(run.exit()).as(run.toString()).isZero();
      assertThat(run.out() + run.err())
          .containsOnlyOnce("p2p replicator set")
          .contains(peerInfo(other).get("ID").asText())
          .doesNotContain(peerInfo(here).get("ID").asText());
    }
  }

  private static JsonNode peerInfo(DefraNode node) throws Exception {
    return new ObjectMapper()
        .readTree(TestNodes.sendRequest(node, "GET", "/api/v0/p2p/info", "").body());
  }

  @Test
  void givenItself_whenMigrated_thenItIsRefused() throws Exception {
    start();
    MigrationRun run = MigrationRun.of(address(old), address(old));
    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("are the same node");
  }

  @Test
  void givenKeysThatAreNotGivenOut_whenMigrated_thenEncryptedDocumentsAreNamed() throws Exception {
    start(MigrationTest::withoutKeyExchange);
    var there = new MigrationWorkload(address(old), 0);
    there.send("POST", "/schema", "type Note {text: String}");
    there.send("POST", "/collections/Note", "{\"text\":\"open\"}");
    there.send("POST", "/collections/Note?encrypt=true", "{\"text\":\"sealed\"}");
    String sealed =
        there
            .graphql("{Note(filter:{text:{_eq:\"sealed\"}}){_docID}}")
            .at("/Note/0/_docID")
            .asText();

    MigrationRun run = migrate();

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("1 documents are equal");
    assertThat(run.out()).contains("encrypted, and the old node does not give its keys", sealed);
  }

  @Test
  void givenALens_whenMigrated_thenOlderDocumentsAreSeenThroughItHere() throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 0);
    there.send("POST", "/schema", "type Note {text: String}");
    there.send("POST", "/collections/Note", "{\"text\":\"x\"}");
    String module = LensModules.write(root, "lens", LensModules.merging());
    there.send(
        "PATCH",
        "/schema",
        "{\"Patch\":\"[{\\\"op\\\":\\\"add\\\",\\\"path\\\":\\\"/Note/Fields/-\\\",\\\"value\\\":"
            + "{\\\"Name\\\":\\\"mark\\\",\\\"Kind\\\":\\\"String\\\"}}]\","
            + "\"SetAsDefaultVersion\":true,\"Migration\":{\"Lenses\":[{\"Path\":\""
            + module
            + "\",\"Arguments\":{\"mark\":\"by lens\"}}]}}");

    MigrationRun run = migrate("--partial");

    assertThat(run.exit()).as(run.toString()).isZero();
    assertThat(run.out()).contains(module);
    assertThat(new MigrationWorkload(address(here), 0).graphql("{Note{text mark}}").toString())
        .contains("by lens");
  }

  @Test
  void givenLaterRelationsAndAChainOfStoredViews_whenMigrated_thenAllShowTheirRows()
      throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 0);
    there.send("POST", "/schema", "type Note {text: String}");
    there.send("POST", "/schema", "type Tag {word: String}");
    there.send("POST", "/schema", "extend type Tag {note: Note} extend type Note {tags: [Tag]}");
    String note =
        there
            .graphql("mutation {create_Note(input: {text: \"x\"}) {_docID}}")
            .findValue("_docID")
            .asText();
    there.send("POST", "/collections/Tag", "{\"word\":\"w\",\"note\":\"" + note + "\"}");
    String query = "Note {tags {word}}";
    for (int i = 0; i < 5; i++) {
      there.send(
          "POST",
          "/view",
          "{\"Query\":\"%s\",\"SDL\":\"type C%d @materialized {tags: JSON}\"}".formatted(query, i));
      query = "C" + i + " {tags}";
    }

    MigrationRun run = migrate();

    assertThat(run.exit()).as(run.toString()).isZero();
    assertThat(new MigrationWorkload(address(here), 0).graphql("{C4 {tags}}").toString())
        .contains("[{\"word\":\"w\"}]");
  }

  @Test
  void givenAViewWithoutItsLensModuleHere_whenMigrated_thenTheRestIsMovedAndTheViewIsNamed()
      throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 0);
    there.send("POST", "/schema", "type Note {text: String}");
    there.send("POST", "/collections/Note", "{\"text\":\"x\"}");
    String module = LensModules.write(root, "lens", LensModules.merging());
    String view =
        "{\"Query\":\"Note{text}\",\"SDL\":\"type %s @materialized {text:"
            + " String}\",\"Transform\":{\"Lenses\":[%s]}}";
    String lens = "{\"Path\":\"" + module + "\",\"Arguments\":{\"text\":\"by lens\"}}";
    there.send("POST", "/view", view.formatted("Changed", lens));
    there.send("POST", "/view", view.formatted("Same", ""));
    Files.delete(Path.of(URI.create(module)));

    MigrationRun run = migrate();

    assertThat(run.exit()).as(run.toString()).isEqualTo(1);
    assertThat(run.err()).contains("1 documents are equal");
    assertThat(run.out())
        .contains("Changed: the view cannot be refreshed: ")
        .contains("needs its module on the new node's machine: " + module);
    assertThat(new MigrationWorkload(address(here), 0).graphql("{Same{text}}").toString())
        .contains("\"x\"");
  }

  @Test
  void givenADocumentWithTwoHeads_whenMigrated_thenItHasBothHere() throws Exception {
    start();
    var there = new MigrationWorkload(address(old), 0);
    there.send("POST", "/schema", "type Note {text: String n: Int @crdt(type: pncounter)}");
    there.send("POST", "/collections/Note", "{\"text\":\"x\",\"n\":1}");
    String update = "mutation{update_Note(input:{text:\"%s\",n:10}){_docID}}";
    Path folder = root.resolve("other");
    try (DefraNode other = DefraNode.start(TestNodes.networked(folder, List.of()))) {
      MigrationRun.of(address(old), address(other));
      there.graphql(update.formatted("old"));
      new MigrationWorkload(address(other), 0).graphql(update.formatted("other"));

      MigrationRun merged = MigrationRun.of(address(other), address(old));

      assertThat(merged.exit()).isEqualTo(1);
      assertThat(merged.out())
          .contains("changed on one of the nodes")
          .contains("on the new one, which has all commits of the old one");
    }

    assertThat(migrate().exit()).isZero();

    assertSame("{Note{text n} commits(fieldName:\"_C\",depth:1){cid}}");
    assertThat(there.graphql("{commits(fieldName:\"_C\",depth:1){cid}}").get("commits")).hasSize(2);
  }

  private static NodeConfig withoutKeyExchange(NodeConfig config) {
    NodeConfig.Net net = config.net();
    return new NodeConfig(
        config.rootDirectory(),
        config.api(),
        config.store(),
        config.keys(),
        new NodeConfig.Net(
            true, net.addresses(), net.peers(), true, false, false, net.retryIntervals()),
        config.acp(),
        5,
        true,
        null);
  }

  /** Creates protected documents whose policy is not the first one of the old node. */
  private void addProtectedNotes(Person owner) throws Exception {
    owner.sendRequest(old, "POST", "/api/v0/acp/document/policy", POLICY.replace("note", "other"));
    String id =
        new ObjectMapper()
            .readTree(owner.sendRequest(old, "POST", "/api/v0/acp/document/policy", POLICY).body())
            .get("PolicyID")
            .asText();
    String sdl = "type Note @policy(id: \"" + id + "\", resource: \"note\") {text: String}";
    assertThat(owner.sendRequest(old, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
  }

  @Test
  void givenProtectedDocuments_whenTheirOwnerMigrates_thenTheyAreProtectedHere() throws Exception {
    start(TestNodes::protecting);
    Person ann = Person.make(KeyType.SECP256K1);
    Person bob = Person.make(KeyType.SECP256K1);
    addProtectedNotes(ann);
    String create = "mutation{create_Note(input:{text:'%s'}){_docID}}";
    ann.graphql(old, create.formatted("of ann"));
    bob.graphql(old, create.formatted("of bob"));
    Person.NOBODY.graphql(old, create.formatted("open"));
    Path policy = Files.writeString(root.resolve("policy.json"), POLICY);
    String query = "{Note(order:{text:ASC}){text}}";

    assertThat(migrate().err()).contains("Give the policies with --policy FILE");
    assertThat(migrate("--policy", policy.toString()).err()).contains("policy creator");
    MigrationRun run = migrate("--policy", policy.toString(), "--identity", ann.key(), "--partial");

    assertThat(run.exit()).as(run.toString()).isZero();
    assertThat(ann.graphql(here, query)).isEqualTo(ann.graphql(old, query)).contains("of ann");
    assertThat(Person.NOBODY.graphql(here, query)).contains("open").doesNotContain("of ann");
    assertThat(migrate("--identity", bob.key(), "--partial").exit()).isZero();
    assertThat(bob.graphql(here, query)).isEqualTo(bob.graphql(old, query)).contains("of bob");
    assertThat(ann.graphql(here, query)).doesNotContain("of bob");
  }

  @Test
  void givenASharedDocument_whenItsReaderMigrates_thenTheReportSaysWhatItsOwnerHasToDo()
      throws Exception {
    start(TestNodes::protecting);
    Person ann = Person.make(KeyType.SECP256K1);
    Person bob = Person.make(KeyType.SECP256K1);
    addProtectedNotes(ann);
    String created = ann.graphql(old, "mutation{create_Note(input:{text:'shared'}){_docID}}");
    var json = new ObjectMapper();
    String docId = json.readTree(created).findValue("_docID").asText();
    ObjectNode relationship = json.createObjectNode().put("CollectionName", "Note");
    relationship.put("DocID", docId).put("Relation", "reader").put("TargetActor", bob.did());
    String path = "/api/v0/acp/document/relationship";
    ann.sendRequest(old, "POST", path, relationship.toString());
    Path policy = Files.writeString(root.resolve("policy.json"), POLICY);
    assertThat(migrate("--policy", policy.toString(), "--identity", ann.key(), "--partial").exit())
        .isZero();

    MigrationRun refused = migrate("--identity", bob.key());
    ann.sendRequest(here, "POST", path, relationship.toString());
    MigrationRun shared = migrate("--identity", bob.key(), "--partial");

    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.out()).contains("it belongs to another one. Run this with the owner's key");
    assertThat(shared.exit()).as(shared.toString()).isZero();
  }

  @Test
  void givenANewNodeWithoutAccessControl_whenProtectedDocumentsAreMigrated_thenTheFlagIsNamed()
      throws Exception {
    old =
        DefraNode.start(TestNodes.protecting(TestNodes.networked(root.resolve("old"), List.of())));
    here = DefraNode.start(TestNodes.networked(root.resolve("new"), List.of()));
    Person ann = Person.make(KeyType.SECP256K1);
    addProtectedNotes(ann);
    Path policy = Files.writeString(root.resolve("policy.json"), POLICY);

    String flag = "Start the new node with --document-acp-type local";
    assertThat(migrate().err()).contains(flag);
    assertThat(migrate("--policy", policy.toString(), "--identity", ann.key()).err())
        .contains(flag);
  }

  @Test
  void givenAMigrationOfProtectedDocuments_whenItIsStopped_thenTheNewNodeMayNotReadThemAnyMore()
      throws Exception {
    start(TestNodes::protecting);
    Person ann = Person.make(KeyType.SECP256K1);
    addProtectedNotes(ann);
    var notes = new StringJoiner(",", "[", "]");
    for (int i = 0; i < 100; i++) {
      notes.add("{text:'" + i + "'}");
    }
    ann.graphql(old, "mutation{create_Note(input:" + notes + "){_docID}}");
    Path policy = Files.writeString(root.resolve("policy.json"), POLICY);
    List<String> command =
        JavaCommand.of("-cp", System.getProperty("java.class.path"), "io.defradb.cli.Main");
    command.addAll(List.of("migrate", "--rootdir", root.resolve("cli").toString()));
    command.addAll(List.of("--from", address(old), "--url", address(here)));
    command.addAll(List.of("--policy", policy.toString(), "--identity", ann.key()));
    Process migration = new ProcessBuilder(command).inheritIO().start();
    String grants = "/api/v0/changes?kinds=access&since=0&limit=1";
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> ann.sendRequest(old, "GET", grants, "").body().contains("bae-"));

    migration.destroy();

    assertThat(migration.waitFor()).isEqualTo(143);
    var json = new ObjectMapper();
    String reader =
        json.readTree(ann.sendRequest(here, "GET", "/api/v0/node/identity", "").body())
            .get("DID")
            .asText();
    for (JsonNode note : json.readTree(ann.graphql(old, "{Note{_docID}}")).at("/data/Note")) {
      ObjectNode relationship = json.createObjectNode().put("CollectionName", "Note");
      relationship.put("DocID", note.get("_docID").asText());
      relationship.put("Relation", "reader").put("TargetActor", reader);
      String path = "/api/v0/acp/document/relationship";
      assertThat(ann.sendRequest(old, "POST", path, relationship.toString()).body())
          .contains("\"ExistedAlready\":false");
    }
  }
}
