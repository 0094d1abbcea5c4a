package io.defradb.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A right that is revoked, expires or loses its collection also ends for what is open or stored.
 */
@Tag("slow")
class EndOfRightsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FEED = "/api/v0/changes?include=after";
  private static final String POLICY =
      """
      {"name": "books", "resources": {"book": {
        "relations": {"owner": {"types": ["actor"]}, "reader": {"types": ["actor"]}},
        "permissions": {"read": {"expr": "owner + reader"}, "update": {"expr": "owner"},
          "delete": {"expr": "owner"}}}}}
      """;

  @TempDir Path root;
  private final Person admin = Person.make(KeyType.SECP256K1);
  private final Person ann = Person.make(KeyType.SECP256K1);
  private final Person bob = Person.make(KeyType.SECP256K1);
  private DefraNode node;
  private String bookType;
  private String diary;

  @BeforeEach
  void start() throws Exception {
    NodeConfig plain = TestNodes.inMemory(root);
    node =
        DefraNode.start(
            new NodeConfig(
                plain.rootDirectory(),
                plain.api(),
                plain.store(),
                plain.keys(),
                plain.net(),
                new NodeConfig.Acp(true, "local", admin.identity()),
                5,
                true,
                null));
    String policy =
        JSON.readTree(ok(admin, "POST", "/api/v0/acp/document/policy", POLICY))
            .get("PolicyID")
            .asText();
    bookType =
        "type Book @policy(id: \"%s\", resource: \"book\") {title: String pages: Int}"
            .formatted(policy);
    ok(admin, "POST", "/api/v0/schema", bookType);
    diary = create("title: 'diary'");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String ok(Person caller, String method, String path, String body) throws Exception {
    HttpResponse<String> response = caller.sendRequest(node, method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private String create(String fields) throws Exception {
    String created = ann.graphql(node, "mutation {create_Book(input: {" + fields + "}) {_docID}}");
    return JSON.readTree(created).requiredAt("/data/create_Book/0/_docID").asText();
  }

  private void relate(String method, String actor) throws Exception {
    ok(
        ann,
        method,
        "/api/v0/acp/document/relationship",
        "{\"CollectionName\":\"Book\",\"DocID\":\"%s\",\"Relation\":\"reader\",\"TargetActor\":\"%s\"}"
            .formatted(diary, actor));
  }

  private void relateToNode(String method, Person actor) throws Exception {
    ok(
        admin,
        method,
        "/api/v0/acp/node/relationship",
        "{\"Relation\":\"admin\",\"TargetActor\":\"" + actor.did() + "\"}");
  }

  private String begin(Person caller) throws Exception {
    return JSON.readTree(ok(caller, "POST", "/api/v0/tx", "")).get("id").asText();
  }

  private String readIn(String transaction) throws Exception {
    return bob.sendIn(node, transaction, "GET", "/api/v0/collections/Book/" + diary, "").body();
  }

  private void drop() throws Exception {
    relateToNode("POST", ann);
    ok(ann, "DELETE", "/api/v0/collections?name=Book&force=true", "");
  }

  @Test
  void givenAnOpenTransaction_whenARelationIsRevoked_thenItsReaderLosesTheDocument()
      throws Exception {
    relate("POST", bob.did());
    String transaction = begin(bob);
    assertThat(readIn(transaction)).contains("diary");

    relate("DELETE", bob.did());

    assertThat(readIn(transaction)).contains("not authorized").doesNotContain("diary");
  }

  @Test
  void givenASharedDocument_whenItsCollectionIsDropped_thenOnlyTheOwnerStillReadsIt()
      throws Exception {
    relate("POST", "*");
    String transaction = begin(bob);
    assertThat(ok(bob, "GET", FEED, "")).contains("diary");

    drop();

    assertThat(readIn(transaction)).doesNotContain("diary");
    assertThat(ok(bob, "GET", FEED, "")).doesNotContain("diary");
    assertThat(ok(ann, "GET", FEED, "")).contains("diary");
  }

  @Test
  void givenADroppedDocument_whenCreatedAgain_thenOldAndNewRelationsStayApart() throws Exception {
    relate("POST", "*");
    ann.graphql(node, "mutation {update_Book(input: {pages: 4711}) {title}}");
    drop();
    ok(admin, "POST", "/api/v0/schema", bookType);

    assertThat(create("title: 'diary'")).isEqualTo(diary);

    assertThat(bob.graphql(node, "{Book {title}}")).isEqualTo("{\"data\":{\"Book\":[]}}");
    relate("POST", bob.did());
    assertThat(ok(bob, "GET", FEED, "")).contains("diary").doesNotContain("\"pages\":4711");
  }

  @Test
  void givenAChangeOfAnAdministrator_whenTheRelationIsRevoked_thenItCannotBeCommitted()
      throws Exception {
    relateToNode("POST", bob);
    String transaction = begin(bob);
    assertThat(
            bob.sendIn(node, transaction, "POST", "/api/v0/schema", "type Film {n: Int}")
                .statusCode())
        .isEqualTo(200);

    relateToNode("DELETE", bob);

    assertThat(bob.sendRequest(node, "POST", "/api/v0/tx/" + transaction, "").body())
        .contains("not authorized");
    assertThat(admin.graphql(node, "{Film {n}}")).contains("Cannot query field");
  }

  @Test
  void givenTwoAdministratorsInOneTransaction_whenTheSecondIsRevoked_thenItCannotBeCommitted()
      throws Exception {
    relateToNode("POST", bob);
    String transaction =
        JSON.readTree(TestNodes.sendRequest(node, "POST", "/api/v0/tx", "").body())
            .get("id")
            .asText();
    assertThat(
            admin
                .sendIn(node, transaction, "POST", "/api/v0/schema", "type Song {n: Int}")
                .statusCode())
        .isEqualTo(200);
    assertThat(
            bob.sendIn(node, transaction, "POST", "/api/v0/schema", "type Film {n: Int}")
                .statusCode())
        .isEqualTo(200);

    relateToNode("DELETE", bob);

    assertThat(admin.sendRequest(node, "POST", "/api/v0/tx/" + transaction, "").body())
        .contains("not authorized");
    assertThat(admin.graphql(node, "{Film {n}}")).contains("Cannot query field");
  }

  @Test
  void givenAnOpenTransaction_whenTheCollectionIsDropped_thenItsReaderLosesTheDocument()
      throws Exception {
    relate("POST", bob.did());
    relateToNode("POST", ann);
    String transaction = begin(bob);
    String path = "/api/v0/collections/Book/" + diary;
    assertThat(bob.sendIn(node, transaction, "GET", path, "").body()).contains("diary");

    ok(ann, "DELETE", "/api/v0/collections?name=Book&force=true", "");

    assertThat(bob.sendIn(node, transaction, "GET", path, "").body()).contains("not found");
  }

  @Test
  void givenAnEndedOrUnknownTransaction_whenAWriteNamesIt_thenNothingIsStored() throws Exception {
    String discarded = begin(ann);
    ok(ann, "DELETE", "/api/v0/tx/" + discarded, "");

    for (String id : List.of(discarded, "5", "null")) {
      assertThat(ann.sendIn(node, id, "POST", "/api/v0/collections/Book", "{\"pages\": 1}").body())
          .contains("invalid transaction id");
    }

    assertThat(ann.graphql(node, "{_count(Book: {})}")).isEqualTo("{\"data\":{\"_count\":1}}");
  }

  @Test
  void givenARequestThatFailsHalfway_whenItsTransactionIsCommitted_thenNothingIsStored()
      throws Exception {
    String transaction = begin(ann);
    String path = "/api/v0/collections/Book";
    assertThat(ann.sendIn(node, transaction, "POST", path, "{\"title\": \"diary\"}").body())
        .contains("already exists");
    assertThat(
            ann.sendIn(node, transaction, "POST", path, "[{\"pages\": 1}, {\"title\": \"diary\"}]")
                .body())
        .contains("already exists");

    assertThat(ann.sendRequest(node, "POST", "/api/v0/tx/" + transaction, "").body())
        .contains("discarded");

    assertThat(ann.graphql(node, "{_count(Book: {})}")).isEqualTo("{\"data\":{\"_count\":1}}");
  }

  @Test
  @Timeout(60)
  void givenOpenStreams_whenTheirTokenExpires_thenEndlessOnesAreCutAndAPollIsComplete()
      throws Exception {
    String host = "127.0.0.1:" + node.httpAddress().getPort();
    HttpClient client = HttpClient.newHttpClient();
    // A busy machine must open all three streams before the token expires.
    String token = BearerTokens.mint(ann.identity(), host, Instant.now(), Duration.ofSeconds(8));
    List<HttpResponse<InputStream>> streams = new ArrayList<>();
    for (String path :
        List.of(
            "changes?feed=continuous",
            "graphql?query="
                + URLEncoder.encode("subscription {Book {title}}", StandardCharsets.UTF_8),
            "changes?feed=longpoll&since=now&timeout=600000")) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + host + "/api/v0/" + path))
              .header("Authorization", "Bearer " + token);
      streams.add(client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream()));
    }

    assertThat(streams).allMatch(stream -> stream.statusCode() == 200);
    assertThatIOException().isThrownBy(streams.get(0).body()::readAllBytes);
    assertThatIOException().isThrownBy(streams.get(1).body()::readAllBytes);
    assertThat(JSON.readTree(streams.get(2).body()).get("results")).isEmpty();
  }

  @Test
  void givenEqualValuesOfAnOwner_whenAnAdministratorAddsAUniqueIndex_thenTheErrorShowsNoDocument()
      throws Exception {
    create("title: 'diary', pages: 2");

    String error =
        admin
            .sendRequest(
                node,
                "POST",
                "/api/v0/collections/Book/indexes",
                "{\"Fields\":[{\"Name\":\"title\"}],\"Unique\":true}")
            .body();

    assertThat(error)
        .contains("violates unique index", "Book", "title")
        .doesNotContain("diary", "bae-");
  }
}
