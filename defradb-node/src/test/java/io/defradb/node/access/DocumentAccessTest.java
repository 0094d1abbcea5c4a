package io.defradb.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.db.backup.BackupImport;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Access to protected documents through every interface of a node. */
@Tag("slow")
class DocumentAccessTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String POLICY =
      """
      name: books
      resources:
        book:
          permissions:
            read:
              expr: owner + reader
            update:
              expr: owner
            delete:
              expr: owner
          relations:
            owner:
              types:
                - actor
            reader:
              types:
                - actor
      """;

  @TempDir Path root;
  private final Person ann = Person.make(KeyType.SECP256K1);
  private final Person bob = Person.make(KeyType.ED25519);
  private DefraNode node;
  private String policy;
  private String docId;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(config("local"));
    String answer = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    policy = JSON.readTree(answer).get("PolicyID").asText();
    assertThat(Person.NOBODY.sendRequest(node, "POST", "/api/v0/schema", sdl(policy)).statusCode())
        .isEqualTo(200);
    String created =
        ann.graphql(node, "mutation{create_Book(input:{title:'secret',pages:7}){_docID}}");
    docId = JSON.readTree(created).at("/data/create_Book/0/_docID").asText();
    assertThat(docId).startsWith("bae-");
  }

  private static String sdl(String policy) {
    return "type Book @branchable @policy(id: \""
        + policy
        + "\", resource: \"book\") {title: String @index pages: Int}";
  }

  private NodeConfig config(String documentType) {
    NodeConfig stored = TestNodes.onDisk(root.resolve("node"));
    return new NodeConfig(
        stored.rootDirectory(),
        stored.api(),
        stored.store(),
        stored.keys(),
        stored.net(),
        new NodeConfig.Acp(false, documentType, null).withPublicDocuments(),
        5,
        true,
        null);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String cid() throws Exception {
    String answer = ann.graphql(node, "query{commits(docID:'" + docId + "',fieldName:'_C'){cid}}");
    return JSON.readTree(answer).at("/data/commits/0/cid").asText();
  }

  private void grant(String relation, String actor) throws Exception {
    var answer =
        ann.sendRequest(node, "POST", "/api/v0/acp/document/relationship", wanted(relation, actor));
    assertThat(answer.body().strip()).isEqualTo("{\"ExistedAlready\":false}");
  }

  private String wanted(String relation, String actor) {
    return "{\"CollectionName\":\"Book\",\"DocID\":\""
        + docId
        + "\",\"Relation\":\""
        + relation
        + "\",\"TargetActor\":\""
        + actor
        + "\"}";
  }

  /** Each request returns the document to permitted callers, and no trace of it to others. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Book{_docID title}",
        "Book(docID:'$DOC'){_docID title}",
        "Book(filter:{title:{_eq:'secret'}}){_docID title}",
        "Book(filter:{pages:{_gt:1}},order:{title:ASC}){_docID title}",
        "Book(cid:'$CID'){_docID title}",
        "Book(groupBy:[title]){title}",
        "Book{_version{cid}_docID title}",
        "commits(docID:'$DOC'){cid docID delta}",
        "commits{docID delta cid}",
        "commits(cid:'$CID'){cid docID}",
        "latestCommits(docID:'$DOC'){cid docID}"
      })
  void givenAProtectedDocument_whenQueried_thenOnlyReadersSeeIt(String request) throws Exception {
    String query = "query{" + request.replace("$DOC", docId).replace("$CID", cid()) + "}";
    assertThat(ann.graphql(node, query)).containsAnyOf(docId, "secret");
    for (Person other : List.of(bob, Person.NOBODY)) {
      assertThat(other.graphql(node, query)).doesNotContain(docId, "secret");
    }
    grant("reader", bob.did());
    assertThat(bob.graphql(node, query)).isEqualTo(ann.graphql(node, query));
    assertThat(Person.NOBODY.graphql(node, query)).doesNotContain(docId, "secret");
  }

  @Test
  void givenAProtectedDocument_whenAnotherCreatesTheSame_thenItStaysTheOwners() throws Exception {
    String same = "mutation{create_Book(input:{title:'secret',pages:7}){_docID}}";
    assertThat(bob.graphql(node, same))
        .contains("object already registered", "CreatorID: " + bob.did());
    for (Person other : List.of(ann, Person.NOBODY)) {
      assertThat(other.graphql(node, same))
          .contains("a document with the given ID already exists. DocID: " + docId);
    }
    assertThat(Person.NOBODY.graphql(node, "query{Book{title}}")).doesNotContain("secret");
  }

  @Test
  void givenAHiddenDocumentInAOneToOneRelation_whenAnotherTakesItsPlace_thenItIsRefused()
      throws Exception {
    String added = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String sdl =
        "type Reader {name: String card: Card} type Card @policy(id: \""
            + JSON.readTree(added).get("PolicyID").asText()
            + "\", resource: \"book\") {number: Int reader: Reader @primary}";
    assertThat(Person.NOBODY.sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode())
        .isEqualTo(200);
    String made = ann.graphql(node, "mutation{create_Reader(input:{name:'x'}){_docID}}");
    String reader = JSON.readTree(made).at("/data/create_Reader/0/_docID").asText();
    String card = "mutation{create_Card(input:{number:%d,reader:'" + reader + "'}){number}}";
    assertThat(ann.graphql(node, card.formatted(1))).contains("\"number\":1");
    assertThat(bob.graphql(node, card.formatted(2))).contains("already linked");
  }

  @Test
  void givenAHiddenDocument_whenDeletedOnesAreShown_thenTheVisibleOnesAreAnswered()
      throws Exception {
    String open = "mutation{create_Book(input:{title:'open',pages:1}){_docID}}";
    assertThat(Person.NOBODY.graphql(node, open)).contains("bae-");
    assertThat(bob.graphql(node, "query{Book(showDeleted:true){title _deleted}}").strip())
        .isEqualTo("{\"data\":{\"Book\":[{\"_deleted\":false,\"title\":\"open\"}]}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"_count(Book:{})", "_sum(Book:{field:pages})", "_max(Book:{field:pages})"})
  void givenAProtectedDocument_whenCountedAndSummed_thenItIsNotAmongThem(String request)
      throws Exception {
    String query = "query{" + request + "}";
    assertThat(ann.graphql(node, query)).containsPattern("[17]");
    assertThat(bob.graphql(node, query)).doesNotContainPattern("[17]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /api/v0/collections/Book/$DOC",
        "GET /api/v0/collections/Book",
        "GET /api/v0/changes?kinds=document&since=0&limit=100",
        "GET /api/v0/changes?kinds=access,document&since=0&limit=100",
        "GET /api/v0/changes/snapshot?collections=Book"
      })
  void givenAProtectedDocument_whenReadOverRest_thenOnlyReadersSeeIt(String request)
      throws Exception {
    String[] parts = request.replace("$DOC", docId).split(" ");
    assertThat(ann.sendRequest(node, parts[0], parts[1], "").body()).contains(docId);
    assertThat(bob.sendRequest(node, parts[0], parts[1], "").body())
        .doesNotContain(docId, "secret");
    grant("reader", "*");
    assertThat(Person.NOBODY.sendRequest(node, parts[0], parts[1], "").body()).contains(docId);
  }

  @Test
  void givenAProtectedDocument_whenLookedUp_thenOthersCannotTellItFromAnUnknownOne()
      throws Exception {
    String path = "/api/v0/changes/lookup";
    String body = "{\"collection\":\"Book\",\"docIDs\":[\"" + docId + "\",\"bae-none\"]}";
    assertThat(ann.sendRequest(node, "POST", path, body).body()).contains("present", cid());
    JsonNode found = JSON.readTree(bob.sendRequest(node, "POST", path, body).body());
    assertThat(found.at("/documents/0/state").asText()).isEqualTo("absent");
    assertThat(found.at("/documents/0")).isEqualTo(found.at("/documents/1"));
  }

  @Test
  void givenAnErasedDocument_whenLookedUp_thenAFormerReaderLearnsOfTheErasure() throws Exception {
    ann.sendRequest(
        node, "POST", "/api/v0/schema", sdl(policy).replace("Book @branchable", "Note"));
    String created = ann.graphql(node, "mutation{create_Note(input:{title:'secret'}){_docID}}");
    docId = JSON.readTree(created).findPath("_docID").asText();
    String reader = wanted("reader", bob.did()).replace("\"Book\"", "\"Note\"");
    ann.sendRequest(node, "POST", "/api/v0/acp/document/relationship", reader);
    ann.sendRequest(node, "DELETE", "/api/v0/acp/document/relationship", reader);
    String body = "{\"collection\":\"Note\",\"docIDs\":[\"" + docId + "\"]}";
    ann.sendRequest(node, "POST", "/api/v0/erasure/orders", body);

    String path = "/api/v0/changes/lookup";
    assertThat(bob.sendRequest(node, "POST", path, body).body()).contains("erased");
    assertThat(Person.NOBODY.sendRequest(node, "POST", path, body).body()).contains("absent");
  }

  /** The event contains the document's last values. */
  @Test
  void givenAProtectedDocumentThatWasDeleted_whenASnapshotReportsIt_thenOnlyReadersLearnOfIt()
      throws Exception {
    assertThat(ann.graphql(node, "mutation{delete_Book{title}}")).contains("secret");
    String path = "/api/v0/changes/snapshot?collections=Book&deletedAfter=0";
    assertThat(ann.sendRequest(node, "GET", path, "").body())
        .contains(docId, "\"op\":\"delete\"", "secret");
    assertThat(bob.sendRequest(node, "GET", path, "").body()).doesNotContain(docId, "secret");
  }

  /** Commits of a branchable collection link to those of its documents. */
  @Test
  void givenAProtectedDocument_whenTheFeedShowsBlocks_thenItsCommitsAreLeftOut() throws Exception {
    String path = "/api/v0/changes?kinds=collection&include=fields&since=0&limit=100";
    for (Person person : List.of(ann, bob)) {
      JsonNode blocks = JSON.readTree(person.sendRequest(node, "GET", path, "").body());
      List<String> documents = new ArrayList<>();
      for (JsonNode block : blocks.findValues("block")) {
        documents.add(new String(block.binaryValue(), StandardCharsets.ISO_8859_1));
      }
      assertThat(documents.toString().contains(docId)).isEqualTo(person.equals(ann));
    }
  }

  private String version(String name) throws Exception {
    String body = ann.sendRequest(node, "GET", "/api/v0/collections?name=" + name, "").body();
    return JSON.readTree(body).findValue("VersionID").asText();
  }

  private void deactivate(String name) throws Exception {
    String patch =
        "[{\"op\":\"replace\",\"path\":\"/" + version(name) + "/IsActive\",\"value\":false}]";
    String body = JSON.writeValueAsString(patch);
    assertThat(bob.sendRequest(node, "PATCH", "/api/v0/collections", body).statusCode())
        .isEqualTo(200);
  }

  /** Any caller may set migrations, and such a version has no policy. */
  @Test
  void givenAVersionThatOnlyAMigrationNames_whenMadeActive_thenItIsRefused() throws Exception {
    String migration =
        "{\"SourceSchemaVersionID\":\"%s\",\"DestinationSchemaVersionID\":\"x\",\"Lenses\":[]}";
    String body = migration.formatted(version("Book"));
    assertThat(bob.sendRequest(node, "POST", "/api/v0/lens", body).statusCode()).isEqualTo(200);
    assertThat(bob.sendRequest(node, "POST", "/api/v0/schema/default", "x").body())
        .contains("key not found");
    assertThat(bob.graphql(node, "mutation{delete_Book{_docID}}")).doesNotContain(docId);
    assertThat(ann.graphql(node, "query{Book{title}}")).contains("secret");
  }

  /** The collection's ID does not depend on its policy. */
  @Test
  void givenAnInactiveCollection_whenAddedAgainWithoutItsPolicy_thenItIsRefused() throws Exception {
    deactivate("Book");
    String sdl = "type Book @branchable {title: String @index pages: Int}";
    assertThat(bob.sendRequest(node, "POST", "/api/v0/schema", sdl).body())
        .contains("collection policy cannot be mutated");
    assertThat(bob.graphql(node, "query{Book{title}}")).doesNotContain("secret");
  }

  @Test
  void givenAnInactiveCollectionWithoutAPolicy_whenAddedAgainWithOne_thenItHasIt()
      throws Exception {
    assertThat(
            ann.sendRequest(node, "POST", "/api/v0/schema", "type Note {text: String}")
                .statusCode())
        .isEqualTo(200);
    deactivate("Note");
    String added = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String policy = JSON.readTree(added).get("PolicyID").asText();
    String sdl = "type Note @policy(id: \"%s\", resource: \"book\") {text: String}";
    assertThat(ann.sendRequest(node, "POST", "/api/v0/schema", sdl.formatted(policy)).statusCode())
        .isEqualTo(200);
    assertThat(ann.graphql(node, "mutation{create_Note(input:{text:'mine'}){text}}"))
        .contains("mine");
    assertThat(bob.graphql(node, "query{Note{text}}")).doesNotContain("mine");
  }

  /** The embedding provider receives the documents' text. */
  @Test
  void givenEmbeddingsOfACollectionWithAPolicy_whenAnotherProviderIsNamed_thenItIsRefused()
      throws Exception {
    String added = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String policy = JSON.readTree(added).get("PolicyID").asText();
    String sdl =
        "type Note @policy(id: \"%s\", resource: \"book\") {text: String vector: [Float32!]"
            + " @embedding(fields: [\"text\"], provider: \"ollama\", model: \"m\", url: \"%s\")}";
    String withAnnsProvider = sdl.formatted(policy, "http://ann.example");
    assertThat(ann.sendRequest(node, "POST", "/api/v0/schema", withAnnsProvider).statusCode())
        .isEqualTo(200);

    String patch =
        "[{\"op\":\"replace\",\"path\":\"/%s/VectorEmbeddings/0/URL\","
            + "\"value\":\"http://bob.example\"}]";
    String body = JSON.writeValueAsString(patch.formatted(version("Note")));
    String refusal = "embeddings of a collection with a policy cannot be mutated";
    assertThat(bob.sendRequest(node, "PATCH", "/api/v0/collections", body).body())
        .contains(refusal);
    deactivate("Note");
    String withBobsProvider = sdl.formatted(policy, "http://bob.example");
    assertThat(bob.sendRequest(node, "POST", "/api/v0/schema", withBobsProvider).body())
        .contains(refusal);
    assertThat(bob.sendRequest(node, "POST", "/api/v0/schema", withAnnsProvider).statusCode())
        .isEqualTo(200);
  }

  @Test
  void givenAProtectedDocument_whenItsCollectionIsRemoved_thenItStaysHidden() throws Exception {
    String path = "/api/v0/collections?name=Book&force=true";
    String commit = "query{commits(cid:'" + cid() + "'){docID}}";
    for (Person other : List.of(bob, Person.NOBODY)) {
      assertThat(other.sendRequest(node, "DELETE", path, "").body()).contains("you may not delete");
    }
    assertThat(ann.graphql(node, "query{Book{title}}")).contains("secret");

    assertThat(ann.sendRequest(node, "DELETE", path, "").statusCode()).isEqualTo(200);

    assertThat(
            bob.sendRequest(
                    node,
                    "POST",
                    "/api/v0/schema",
                    "type Book @branchable {title: String @index pages: Int}")
                .body())
        .contains("collection policy cannot be mutated");
    assertThat(bob.graphql(node, commit)).doesNotContain(docId);
    String feed = "/api/v0/changes?include=after";
    assertThat(ann.sendRequest(node, "GET", feed, "").body()).contains("secret");
    assertThat(bob.sendRequest(node, "GET", feed, "").body()).doesNotContain("secret", docId);
  }

  @Test
  void givenAProtectedDocument_whenItsCollectionIsCreatedAgain_thenOnlyItsOwnerCreatesItAgain()
      throws Exception {
    String collections = "/api/v0/collections?name=Book";
    JsonNode described = JSON.readTree(ann.sendRequest(node, "GET", collections, "").body());
    String policy = described.findValue("Policy").get("ID").asText();
    Path file = root.resolve("ann.car");
    assertThat(backup(node, ann, "export", file)).isEqualTo(200);
    String create = "mutation{create_Book(input:{title:'secret',pages:7}){_docID}}";
    for (boolean isRestored : List.of(false, true)) {
      assertThat(ann.sendRequest(node, "DELETE", collections + "&force=true", "").statusCode())
          .isEqualTo(200);
      assertThat(ann.sendRequest(node, "POST", "/api/v0/schema", sdl(policy)).statusCode())
          .isEqualTo(200);
      assertThat(bob.graphql(node, create)).contains("object already registered");
      assertThat(Person.NOBODY.graphql(node, create)).contains("already exists");

      if (isRestored) {
        assertThat(backup(node, ann, "import", file)).isEqualTo(200);
      } else {
        assertThat(ann.graphql(node, create)).contains(docId).doesNotContain("errors");
      }

      assertThat(ann.graphql(node, "query{Book{title}}")).contains("secret");
      for (Person other : List.of(bob, Person.NOBODY)) {
        assertThat(other.graphql(node, "query{Book{title}}")).doesNotContain("secret");
      }
    }
  }

  /** Existing documents are skipped in a file that needs several batches. */
  @Test
  void givenAProtectedDocument_whenItsCollectionIsCreatedAgain_thenNobodyElseLearnsThatItIsThere()
      throws Exception {
    String collections = "/api/v0/collections?name=Book";
    JsonNode described = JSON.readTree(ann.sendRequest(node, "GET", collections, "").body());
    String policy = described.findValue("Policy").get("ID").asText();
    Path file = root.resolve("backup.json");
    String body = "{\"filepath\":\"" + file + "\",\"valuesOnly\":true}";
    assertThat(ann.sendRequest(node, "POST", "/api/v0/backup/export", body).statusCode())
        .isEqualTo(200);
    Files.writeString(file, " ".repeat((int) BackupImport.BYTES_MAX), StandardOpenOption.APPEND);
    assertThat(ann.sendRequest(node, "DELETE", collections + "&force=true", "").statusCode())
        .isEqualTo(200);
    assertThat(ann.sendRequest(node, "POST", "/api/v0/schema", sdl(policy)).statusCode())
        .isEqualTo(200);

    var imported = Person.NOBODY.sendRequest(node, "POST", "/api/v0/backup/import", body);
    var created =
        Person.NOBODY.sendRequest(
            node,
            "POST",
            "/api/v0/collections/Book?skipExisting=true",
            "[{\"title\":\"secret\",\"pages\":7}]");

    for (var refused : List.of(imported, created)) {
      assertThat(refused.statusCode()).as(refused.body()).isEqualTo(400);
      assertThat(refused.body()).contains("already exists");
    }
    assertThat(ann.sendRequest(node, "POST", "/api/v0/backup/import", body).statusCode())
        .isEqualTo(200);
    assertThat(ann.graphql(node, "query{Book{title}}")).contains("secret");
  }

  /** The rows of the view are stored once for all callers. */
  @Test
  void givenAMaterializedViewThatTheOwnerRefreshes_whenQueried_thenItHoldsOnlyWhatIsOpenToAll()
      throws Exception {
    String view =
        "{\"Query\":\"Book {title}\",\"SDL\":\"type Title @materialized {title: String}\"}";
    assertThat(ann.sendRequest(node, "POST", "/api/v0/view", view).statusCode()).isEqualTo(200);
    Person.NOBODY.graphql(node, "mutation{create_Book(input:{title:'open',pages:1}){_docID}}");
    assertThat(ann.sendRequest(node, "POST", "/api/v0/view/refresh", "").statusCode())
        .isEqualTo(200);
    for (Person person : List.of(ann, bob, Person.NOBODY)) {
      assertThat(person.graphql(node, "query{Title{title}}"))
          .isEqualTo("{\"data\":{\"Title\":[{\"title\":\"open\"}]}}");
    }
  }

  @Test
  void givenAProtectedDocument_whenExported_thenOnlyReadersHaveIt() throws Exception {
    for (Person person : List.of(ann, bob)) {
      Path file = root.resolve("backup.json");
      String body = "{\"filepath\":\"" + file + "\",\"partial\":true}";
      assertThat(person.sendRequest(node, "POST", "/api/v0/backup/export", body).statusCode())
          .isEqualTo(200);
      assertThat(Files.readString(file).contains("secret")).isEqualTo(person.equals(ann));
    }
  }

  @Test
  void givenAReader_whenItChangesOrDeletes_thenItIsRefused() throws Exception {
    String refusal = "document not found or not authorized to access";
    String update = "mutation{update_Book(docID:'" + docId + "',input:{pages:8}){_docID}}";
    String delete = "mutation{delete_Book(docID:'" + docId + "'){_docID}}";
    assertThat(bob.graphql(node, update)).isEqualTo("{\"data\":{\"update_Book\":[]}}");
    grant("reader", bob.did());
    assertThat(bob.graphql(node, update)).contains(refusal);
    assertThat(bob.graphql(node, delete)).contains(refusal);
    String path = "/api/v0/collections/Book/" + docId;
    assertThat(bob.sendRequest(node, "PATCH", path, "{\"pages\":8}").body()).contains(refusal);
    assertThat(bob.sendRequest(node, "DELETE", path, "").body()).contains(refusal);
    assertThat(ann.graphql(node, update)).contains(docId);
  }

  @Test
  void givenAnUndoneCreate_whenMadeAgainByAnother_thenThatOneOwnsIt() throws Exception {
    String create = "create_Book(input:{title:'undone'}){_docID}";
    String failing = "mutation{a:" + create + " b:" + create + "}";
    assertThat(ann.graphql(node, failing)).contains("already exists");
    assertThat(bob.graphql(node, "mutation{" + create + "}")).contains("bae-");
    String query = "query{Book(filter:{title:{_eq:'undone'}}){title}}";
    assertThat(bob.graphql(node, query)).contains("undone");
    assertThat(ann.graphql(node, query)).doesNotContain("undone");
  }

  /** Documents stay protected, whatever options the node is started with. */
  @ParameterizedTest
  @ValueSource(strings = {"local", "none"})
  void givenAProtectedDocument_whenTheNodeStartsAgain_thenItStaysProtected(String documentType)
      throws Exception {
    grant("reader", bob.did());
    node.close();
    node = DefraNode.start(config(documentType));
    assertThat(ann.graphql(node, "query{Book{title}}")).contains("secret");
    assertThat(bob.graphql(node, "query{Book{title}}")).contains("secret");
    assertThat(Person.NOBODY.graphql(node, "query{Book{title}}")).doesNotContain("secret");
  }

  @Test
  void givenAGrant_whenTheLogIsRead_thenTheDocumentAppearsAgainWhereItStands() throws Exception {
    String path = "/api/v0/changes?kinds=access&since=0&limit=100";
    assertThat(ann.sendRequest(node, "GET", path, "").body()).doesNotContain(docId);
    grant("reader", bob.did());
    assertThat(bob.sendRequest(node, "GET", path, "").body()).contains(docId, cid());
    ann.sendRequest(
        node, "DELETE", "/api/v0/acp/document/relationship", wanted("reader", bob.did()));
    assertThat(bob.sendRequest(node, "GET", path, "").body()).doesNotContain(docId);
  }

  @Test
  void givenTransitions_whenRightsChange_thenOnlyTheActorSeesTheDocumentComeAndGo()
      throws Exception {
    String path = "/api/v0/changes?kinds=access&include=after,transitions";
    grant("reader", bob.did());
    JsonNode granted = JSON.readTree(bob.sendRequest(node, "GET", path, "").body()).path("results");
    assertThat(granted.findValuesAsText("title")).containsExactly("secret");
    assertThat(granted.at("/0/cid").asText()).isEqualTo(cid());
    assertThat(ann.sendRequest(node, "GET", path, "").body()).doesNotContain(docId);
    assertThat(ann.sendRequest(node, "GET", "/api/v0/changes?kinds=access", "").body())
        .contains(docId)
        .doesNotContain(bob.did());

    ann.graphql(node, "mutation{update_Book(input:{pages:8}){_docID}}");
    assertThat(bob.sendRequest(node, "GET", path, "").body())
        .as("the update shows the document")
        .doesNotContain(docId);

    ann.sendRequest(
        node, "DELETE", "/api/v0/acp/document/relationship", wanted("reader", bob.did()));
    JsonNode revoked = JSON.readTree(bob.sendRequest(node, "GET", path, "").body()).path("results");
    assertThat(revoked.findValuesAsText("op")).containsExactly("delete");
    assertThat(revoked.toString()).contains(docId).doesNotContain("secret");
    assertThat(Person.NOBODY.sendRequest(node, "GET", path, "").body()).doesNotContain(docId);
  }

  @Test
  void givenARevokedReader_whenTheDocumentIsErased_thenOnlyThatReaderLearnsOfIt() throws Exception {
    String added = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String sdl = sdl(JSON.readTree(added).get("PolicyID").asText());
    ann.sendRequest(node, "POST", "/api/v0/schema", sdl.replace("Book @branchable", "Note"));
    String created = ann.graphql(node, "mutation{create_Note(input:{title:'secret'}){_docID}}");
    docId = JSON.readTree(created).findValue("_docID").asText();
    String reader = wanted("reader", bob.did()).replace("Book", "Note");
    ann.sendRequest(node, "POST", "/api/v0/acp/document/relationship", reader);
    ann.sendRequest(node, "DELETE", "/api/v0/acp/document/relationship", reader);

    String order = "{\"collection\":\"Note\",\"docIDs\":[\"" + docId + "\"]}";
    assertThat(ann.sendRequest(node, "POST", "/api/v0/erasure/orders", order).body())
        .contains("\"order\"");

    for (String path :
        List.of("/api/v0/changes", "/api/v0/changes/snapshot?collections=Note&deletedAfter=0")) {
      assertThat(bob.sendRequest(node, "GET", path, "").body())
          .contains(docId, "\"erased\":true")
          .doesNotContain("secret");
      assertThat(Person.NOBODY.sendRequest(node, "GET", path, "").body()).doesNotContain(docId);
    }
  }

  @Test
  void givenATokenForAnotherNode_whenUsed_thenItIsForbidden() throws Exception {
    String host = "127.0.0.1:" + node.httpAddress().getPort();
    var answer = ann.sendRequest(host, "another.example:9181", "GET", "/api/v0/schema", "");
    assertThat(answer.statusCode()).isEqualTo(403);
  }

  @Test
  void givenAProtectedDocument_whenItsHistoryIsExported_thenOnlyReadersGetItAndRestoreItAsTheirs()
      throws Exception {
    Path hidden = root.resolve("bob.car");
    assertThat(backup(node, bob, "export", hidden)).isEqualTo(400);
    assertThat(hidden).doesNotExist();
    String partial = "{\"filepath\":\"" + hidden + "\",\"history\":true,\"partial\":true}";
    assertThat(bob.sendRequest(node, "POST", "/api/v0/backup/export", partial).statusCode())
        .isEqualTo(200);
    assertThat(Files.readString(hidden, StandardCharsets.ISO_8859_1)).doesNotContain(docId);
    Path file = root.resolve("ann.car");
    assertThat(backup(node, ann, "export", file)).isEqualTo(200);
    assertThat(ann.graphql(node, "mutation{delete_Book{title}}")).contains("secret");
    node.close();
    node = DefraNode.start(TestNodes.protecting(TestNodes.onDisk(root.resolve("second"))));
    String answer = ann.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String policy = JSON.readTree(answer).get("PolicyID").asText();
    assertThat(Person.NOBODY.sendRequest(node, "POST", "/api/v0/schema", sdl(policy)).statusCode())
        .isEqualTo(200);
    assertThat(backup(node, Person.NOBODY, "import", file)).isNotEqualTo(200);
    assertThat(backup(node, ann, "import", file)).isEqualTo(200);
    assertThat(ann.graphql(node, "query{Book{_docID title}}")).contains(docId, "secret");
    assertThat(bob.graphql(node, "query{Book{_docID title}}")).doesNotContain(docId, "secret");
    assertThat(Person.NOBODY.graphql(node, "query{commits{docID delta}}"))
        .as("only the commit of the branchable collection, which has no values")
        .isEqualTo("{\"data\":{\"commits\":[{\"delta\":null,\"docID\":null}]}}");
  }

  private static int backup(DefraNode node, Person person, String way, Path file) throws Exception {
    String body = "{\"filepath\":\"" + file + "\",\"history\":true}";
    return person.sendRequest(node, "POST", "/api/v0/backup/" + way, body).statusCode();
  }
}
