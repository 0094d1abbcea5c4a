package io.defradb.node.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.InProcessCli;
import io.defradb.node.ApplicationNodes;
import io.defradb.node.DefraNode;
import io.defradb.node.FeedRenewal;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Erases documents from real, unencrypted nodes by HTTP, and searches their files. */
@Tag("slow")
class ErasureFilesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SDL =
      "type Customer @key(fields: [\"email\"]) { email: String @index(unique: true) name: String @index note: String generation: Int }";

  @TempDir Path root;
  private final List<DefraNode> nodes = new ArrayList<>();
  private final Random random = new Random(1);

  @AfterEach
  void stopNodes() {
    nodes.forEach(DefraNode::close);
  }

  private NodeConfig config(String name) {
    NodeConfig other = TestNodes.networked(root.resolve(name), List.of());
    return new NodeConfig(
        other.rootDirectory(),
        other.api(),
        new NodeConfig.Store(
            false, root.resolve(name).resolve("data"), false, NodeConfig.Durability.OS),
        other.keys(),
        other.net(),
        other.acp(),
        5,
        true,
        null);
  }

  private DefraNode start(String name) {
    DefraNode node = ApplicationNodes.start(config(name), null);
    nodes.add(node);
    return node;
  }

  private static String send(DefraNode node, String method, String path, String body)
      throws Exception {
    HttpResponse<String> response = TestNodes.sendRequest(node, method, "/api/v0" + path, body);
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
    return response.body();
  }

  /** Returns a text that compression leaves as it is. */
  private String secret() {
    return random
        .ints(16, 'a', 'z' + 1)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private static String create(DefraNode node, String email, String name) throws Exception {
    send(
        node,
        "POST",
        "/collections/Customer",
        "{\"email\":\"%s\",\"name\":\"%s\"}".formatted(email, name));
    return select(node, email).path("docIDs").get(0).asText();
  }

  private static JsonNode select(DefraNode node, String email) throws Exception {
    return JSON.readTree(
        send(
            node,
            "POST",
            "/erasure/preview",
            "{\"collection\":\"Customer\",\"filter\":{\"email\":{\"_eq\":\"" + email + "\"}}}"));
  }

  private static void setNote(DefraNode node, String docId, String note) throws Exception {
    send(node, "PATCH", "/collections/Customer/" + docId, "{\"note\":\"" + note + "\"}");
  }

  private static void replicate(DefraNode from, DefraNode to) throws Exception {
    send(from, "POST", "/p2p/replicators", "{\"Info\":" + send(to, "GET", "/p2p/info", "") + "}");
  }

  private static String order(DefraNode node, String docId) throws Exception {
    return JSON.readTree(
            send(
                node,
                "POST",
                "/erasure/orders",
                "{\"collection\":\"Customer\",\"docIDs\":[\"" + docId + "\"]}"))
        .path("order")
        .asText();
  }

  private static void erase(DefraNode node, String docId) throws Exception {
    String order = order(node, docId);
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(send(node, "GET", "/erasure/orders/" + order, ""))
                .contains("\"complete\":true"));
  }

  /** Returns the files of a running node that contain a text. */
  private List<Path> filesWith(String node, String text) throws IOException {
    while (true) {
      try (Stream<Path> files = Files.walk(root.resolve(node))) {
        List<Path> found = new ArrayList<>();
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (new String(Files.readAllBytes(file), ISO_8859_1).contains(text)) {
            found.add(file);
          }
        }
        return found;
      } catch (NoSuchFileException | UncheckedIOException replaced) {
        continue; // a compaction has moved the content to another file
      }
    }
  }

  @Test
  void givenValuesInHistoryIndexesViewsAndConflicts_whenAllHaveConfirmed_thenNoFileHasThem()
      throws Exception {
    DefraNode edge = start("edge");
    DefraNode hub = start("hub");
    send(edge, "POST", "/schema", SDL);
    send(hub, "POST", "/schema", SDL);
    List<String> secrets = Stream.generate(this::secret).limit(5).toList();
    String kept = secret();
    String ann = create(edge, secrets.get(0), secrets.get(1));
    create(hub, secrets.get(0), secrets.get(1));
    create(edge, kept, "Bob");
    setNote(edge, ann, secrets.get(2));
    setNote(hub, ann, secrets.get(3));
    edge.close();
    edge = start("edge");
    setNote(edge, ann, secrets.get(4));
    replicate(edge, hub);
    replicate(hub, edge);
    for (DefraNode node : List.of(edge, hub)) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            assertThat(TestNodes.graphql(node, "{Customer{email}}")).contains(kept);
            String notes = TestNodes.graphql(node, "{commits(fieldName:\\\"note\\\"){cid}}");
            assertThat(JSON.readTree(notes).at("/data/commits")).hasSize(3);
          });
    }
    send(
        hub,
        "POST",
        "/view",
        "{\"Query\":\"Customer { name note }\",\"SDL\":\"type Card @materialized { name: String note: String }\"}");
    send(hub, "POST", "/view/refresh", "");
    assertThat(TestNodes.graphql(hub, "{Card(order:{name:ASC}){name}}")).contains(secrets.get(1));
    for (String secret : secrets) {
      assertThat(filesWith("edge", secret)).as(secret).isNotEmpty();
      assertThat(filesWith("hub", secret)).as(secret).isNotEmpty();
    }

    erase(hub, ann);

    for (String node : List.of("edge", "hub")) {
      for (String secret : secrets) {
        assertThat(filesWith(node, secret)).as(secret).isEmpty();
      }
      assertThat(filesWith(node, kept)).isNotEmpty();
    }
    assertThat(TestNodes.graphql(hub, "{Card{name}}"))
        .isEqualTo("{\"data\":{\"Card\":[{\"name\":\"Bob\"}]}}");
    assertThat(send(hub, "GET", "/changes?since=0", ""))
        .contains(ann, "erase")
        .doesNotContain(secrets);
    assertThat(send(hub, "GET", "/p2p/digest?collections=Customer", ""))
        .isEqualTo(send(edge, "GET", "/p2p/digest?collections=Customer", ""));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAnOrderAfterABackup_whenItIsRestored_thenTheNodeErasesBeforeItServes(boolean isCopy)
      throws Exception {
    DefraNode hub = start("hub");
    DefraNode edge = start("edge");
    send(hub, "POST", "/schema", SDL);
    send(edge, "POST", "/schema", SDL);
    String ann = create(edge, "ann@example.org", "Ann");
    create(edge, "bob@example.org", "Bob");
    replicate(edge, hub);
    await().atMost(PATIENCE).until(() -> names(hub).equals(names(edge)));
    InProcessCli cli = BackedUpNode.cli(root, edge);
    cli.run("backup create target --rootdir edge --include-keys").ok();
    edge.close();
    order(hub, ann);

    if (isCopy) {
      FeedRenewal.run(config("edge"));
    } else {
      cli.run("backup restore target --rootdir restored").ok();
    }

    assertThat(names(start(isCopy ? "edge" : "restored"))).contains("Bob").doesNotContain("Ann");
  }

  private static String names(DefraNode node) throws Exception {
    return TestNodes.graphql(node, "{Customer{name}}");
  }

  @Test
  void givenAGeneratedField_thenAnOrderDoesNotConfirmAGuessOfTheErasedValues() throws Exception {
    DefraNode node = start("node");
    send(
        node,
        "POST",
        "/schema",
        "type Customer { id: String @generated email: String name: String }");
    String ann = create(node, "ann@example.org", "Ann");
    erase(node, ann);

    assertThat(create(node, "ann@example.org", "Ann")).startsWith("bae-").isNotEqualTo(ann);
  }

  @Test
  void givenABranchableType_whenItIsAdded_thenTheLogSaysThatItCannotForget() throws Exception {
    DefraNode node = start("node");
    var log = (Logger) LoggerFactory.getLogger("io.defradb.db");
    var events = new ListAppender<ILoggingEvent>();
    events.start();
    log.addAppender(events);
    try {
      send(node, "POST", "/schema", SDL + " type Ledger @branchable { text: String }");
    } finally {
      log.detachAppender(events);
    }

    assertThat(events.list)
        .filteredOn(
            event -> event.getFormattedMessage().contains("cannot be evicted, cut or erased"))
        .singleElement()
        .satisfies(event -> assertThat(event.getKeyValuePairs().toString()).contains("Ledger"));
  }

  @Test
  void givenAnErasedKey_thenNoImportOrSinkRestoresItButANewGenerationWorks() throws Exception {
    DefraNode node = start("node");
    send(node, "POST", "/schema", SDL);
    String name = secret();
    String ann = create(node, "ann@example.org", name);
    List<String> exports = new ArrayList<>();
    for (boolean history : List.of(false, true)) {
      exports.add(
          JSON.createObjectNode()
              .put("filepath", root.resolve("export-" + history).toString())
              .put("history", history)
              .put("warnings", true)
              .put("partial", true)
              .toString());
      send(node, "POST", "/backup/export", exports.get(exports.size() - 1));
    }
    create(node, "bob@example.org", "Bob");
    send(node, "DELETE", "/collections/Customer/" + ann, "");
    assertThat(select(node, "ann@example.org").path("deleted").asInt()).isOne();
    erase(node, ann);

    for (String export : exports) {
      assertThat(send(node, "POST", "/backup/import", export)).contains("were erased");
    }
    assertThat(ingest(node, 1, "upsert").body()).contains("DOCUMENT_ERASED");
    assertThat(ingest(node, 2, "delete").statusCode()).isEqualTo(200);
    assertThat(filesWith("node", name)).isEmpty();
    assertThat(TestNodes.graphql(node, "{Customer{name}}"))
        .isEqualTo("{\"data\":{\"Customer\":[{\"name\":\"Bob\"}]}}");

    send(node, "POST", "/collections/Customer", "{\"email\":\"ann@example.org\",\"generation\":1}");
    assertThat(ingest(node, 3, "upsert").body()).contains("\"updated\"").doesNotContain(ann);
  }

  private static HttpResponse<String> ingest(DefraNode node, int offset, String op)
      throws Exception {
    return TestNodes.sendRequest(
        node,
        "POST",
        "/api/v0/ingest",
        """
        {"position": {"sink": "crm", "clusterId": "", "topic": "t", "topicId": "", "partition": 0},
         "operations": [{"op": "%s", "collection": "Customer", "offset": %d,
                         "key": {"email": "ann@example.org"}%s}]}
        """
            .formatted(
                op, offset, op.equals("delete") ? "" : ", \"document\": {\"name\": \"Ann\"}"));
  }

  @Test
  void givenTheOldFilesOfARepair_thenTheNodeConfirmsOnlyAfterTheyAreDeleted() throws Exception {
    DefraNode node = start("node");
    send(node, "POST", "/schema", SDL);
    String name = secret();
    String ann = create(node, "ann@example.org", name);
    Path old = Files.createDirectory(root.resolve("node/data/damaged-1"));

    String path = "/erasure/orders/" + order(node, ann);
    await().atMost(PATIENCE).until(() -> filesWith("node", name).isEmpty());
    await()
        .during(Duration.ofSeconds(2))
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(send(node, "GET", path, "")).contains("pending", "damaged-1"));

    Files.delete(old);
    await().atMost(PATIENCE).until(() -> send(node, "GET", path, "").contains("confirmed"));
  }

  @Test
  void givenNoNodeAccessControl_whenARequestComesThroughAProxy_thenItIsRejected() throws Exception {
    DefraNode node = start("node");
    send(node, "POST", "/schema", SDL);
    String ann = create(node, "ann@example.org", "Ann");

    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(
                        URI.create(
                            "http://127.0.0.1:"
                                + node.httpAddress().getPort()
                                + "/api/v0/erasure/orders"))
                    .header("X-Forwarded-For", "192.0.2.1")
                    .POST(
                        HttpRequest.BodyPublishers.ofString(
                            "{\"collection\":\"Customer\",\"docIDs\":[\"" + ann + "\"]}"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());

    assertThat(response.statusCode()).isEqualTo(401);
    assertThat(TestNodes.graphql(node, "{Customer{name}}")).contains("Ann");
  }
}
