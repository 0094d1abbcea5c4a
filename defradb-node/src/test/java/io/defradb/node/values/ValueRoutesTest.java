package io.defradb.node.values;

import static io.defradb.node.values.ValueSample.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.defradb.cli.client.ClientGroup;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.cli.command.Group;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeAnswer;
import io.defradb.document.FieldKind;
import io.defradb.embedded.ChangePosition;
import io.defradb.embedded.ChangeSubscription;
import io.defradb.embedded.DocumentChange;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Writes values of every field kind by every route, and reads them by every route. A value is
 * returned equal, or every route rejects it and names the field. The embedded database and the node
 * take turns on one folder. {@code -Dvalues.seeds=100} runs more seeds, {@code -Dvalues.seed=17}
 * one.
 */
@Tag("slow")
class ValueRoutesTest {
  private static final int SAMPLES_PER_KIND = 2;
  private static final String FIELDS =
      FieldKind.ofSchemas().stream().map(ValueSample::field).collect(Collectors.joining(" "));
  private static final String SDL =
      FieldKind.ofSchemas().stream()
          .map(kind -> ValueSample.field(kind) + ": " + kind.sdl())
          .collect(Collectors.joining(" ", "type T { name: String @index ", " }"));
  private static final String QUERY = "{ T { _docID name " + FIELDS + " } }";
  private static final String CREATE =
      "mutation($in: [TMutationInputArg!]) { create_T(input: $in) { name } }";

  @TempDir Path root;
  @TempDir Path files;

  /** The sample of each document that must exist, by the document's name. */
  private final Map<String, ValueSample> written = new HashMap<>();

  private final List<String> faults = new ArrayList<>();
  private long offset;

  private interface Route {
    void write(String name, ValueSample sample) throws Exception;
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "values", count = 1)
  void givenRandomValues_whenWrittenAndReadByAllRoutes_thenTheyAreEqualOrRejected(long seed)
      throws Exception {
    var random = new Random(seed);
    var samples = new ArrayList<ValueSample>();
    for (FieldKind kind : FieldKind.ofSchemas()) {
      Stream.generate(() -> ValueSample.random(kind, random))
          .limit(SAMPLES_PER_KIND)
          .forEach(samples::add);
    }
    check(samples);
  }

  @Test
  void givenBoundaryValues_whenWrittenAndReadByAllRoutes_thenTheyAreEqualOrRejected()
      throws Exception {
    check(ValueSample.boundaries());
  }

  private void check(List<ValueSample> samples) throws Exception {
    try (var database = EmbeddedDatabase.open(root.resolve("data"))) {
      database.addSchema(SDL);
      write(routes(database), samples);
    }
    try (DefraNode node = DefraNode.start(TestNodes.config(root, false, null, 0))) {
      String address = "127.0.0.1:" + node.httpAddress().getPort();
      var client = new DefraClient(ClientSettings.anonymous("http://" + address));
      write(routes(client, address), samples);
      read(client);
    }
    try (var database = EmbeddedDatabase.open(root.resolve("data"))) {
      read(database);
    }
    assertThat(faults).isEmpty();
  }

  private void write(Map<String, Route> routes, List<ValueSample> samples) throws Exception {
    for (Map.Entry<String, Route> route : routes.entrySet()) {
      for (int i = 0; i < samples.size(); i++) {
        ValueSample sample = samples.get(i);
        String name = route.getKey() + " " + i;
        try {
          route.getValue().write(name, sample);
          written.put(name, sample);
        } catch (DefraException rejected) {
          String message = String.valueOf(rejected.getMessage());
          // A number beyond all doubles is rejected with the request, in the words of the Go node.
          boolean isNamed =
              message.contains(sample.field()) || message.contains("unmarshal number 1e");
          if (sample.returned() != null || !isNamed) {
            faults.add(name + ": " + sample + " was rejected with: " + message);
          }
        }
      }
    }
  }

  private static Map<String, Route> routes(EmbeddedDatabase database) {
    Map<String, Route> routes = new LinkedHashMap<>();
    routes.put("embedded map", (name, it) -> database.collection("T").create(map(name, it)));
    routes.put("embedded JSON", (name, it) -> database.collection("T").createJson(json(name, it)));
    routes.put(
        "embedded variable",
        (name, it) -> database.transact(all -> all.execute(CREATE, Map.of("in", map(name, it)))));
    return routes;
  }

  private Map<String, Route> routes(DefraClient client, String address) {
    Map<String, Route> routes = new LinkedHashMap<>();
    routes.put("client", (name, it) -> client.graphql(CREATE, Map.of("in", map(name, it))));
    routes.put("literal", (name, it) -> client.graphql(create(name, it, literal(it)), Map.of()));
    routes.put("variable", (name, it) -> writeVariable(client, name, it));
    routes.put("REST", (name, it) -> send(client, "POST", "/collections/T", json(name, it)));
    routes.put("REST update", (name, it) -> update(client, name, it));
    routes.put("ingest", (name, it) -> send(client, "POST", "/ingest", batch(name, it)));
    routes.put(
        "backup",
        (name, it) -> {
          Path file =
              Files.writeString(files.resolve("in.json"), "{\"T\":[" + json(name, it) + "]}");
          send(client, "POST", "/backup/import", pathBody(file));
        });
    routes.put("standard input", (name, it) -> createByCommand(address, json(name, it)));
    return routes;
  }

  private static String literal(ValueSample sample) {
    return sample.json().replaceAll("\"(\\w+)\":", "$1:");
  }

  private static String create(String name, ValueSample sample, String value) {
    return "mutation { create_T(input: {name: \"%s\", %s: %s}) { name } }"
        .formatted(name, sample.field(), value);
  }

  private static void writeVariable(DefraClient client, String name, ValueSample sample)
      throws Exception {
    String field = sample.field();
    String query =
        create(name, sample, "$" + field)
            .replace("mutation", "mutation($" + field + ": " + sample.kind().sdl() + ")");
    String body =
        "{\"query\":%s,\"variables\":{\"%s\":%s}}"
            .formatted(JSON.writeValueAsString(query), field, sample.json());
    JsonNode response = send(client, "POST", "/graphql", body);
    if (response.has("errors")) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, response.get("errors").toString());
    }
  }

  /** Sets the value by an update, after which the document gets its name. */
  private static void update(DefraClient client, String name, ValueSample sample) throws Exception {
    String create = "mutation { create_T(input: {name: \"unused " + name + "\"}) { _docID } }";
    String docId = client.graphql(create, Map.of()).at("/create_T/0/_docID").asText();
    send(client, "PATCH", "/collections/T/" + docId, json(name, sample));
  }

  private String batch(String name, ValueSample sample) {
    return """
    {"position":{"sink":"s","clusterId":"c","topic":"t","topicId":"i","partition":0},
     "operations":[{"op":"upsert","collection":"T","offset":%d,"key":{"name":"%s"},
                    "document":%s}]}\
    """
        .formatted(offset++, name, json(name, sample));
  }

  private static void createByCommand(String address, String document) {
    var out = new ByteArrayOutputStream();
    var text = new PrintStream(out, true, StandardCharsets.UTF_8);
    var in = new ByteArrayInputStream(document.getBytes(StandardCharsets.UTF_8));
    var console = new Console(in, text, text, Map.of("DEFRA_API_ADDRESS", address), Path.of(""));
    var commands = new Group("defradb", "", List.of(), () -> List.of(ClientGroup.group()));
    if (new Dispatcher(commands).run(console, "client", "collection", "create", "--name", "T", "-")
        != 0) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, out.toString(StandardCharsets.UTF_8));
    }
  }

  private void read(DefraClient client) throws Exception {
    JsonNode queried = send(client, "GET", "/graphql?query=" + DefraClient.encode(QUERY), null);
    compare("GraphQL", queried.at("/data/T"));
    compare("client", reparsed(client.graphql(QUERY, Map.of()).get("T")));
    var got = new ArrayList<JsonNode>();
    for (JsonNode document : queried.at("/data/T")) {
      got.add(send(client, "GET", "/collections/T/" + document.get("_docID").asText(), null));
    }
    compare("REST", got);
    compare(
        "change feed",
        send(client, "GET", "/changes?include=after&limit=10000", null).findValues("after"));
    Path file = files.resolve("out.json");
    send(client, "POST", "/backup/export", pathBody(file));
    compare("backup", JSON.readTree(file.toFile()).get("T"));
    try (var restored = EmbeddedDatabase.builder().open()) {
      restored.addSchema(SDL);
      restored.importFrom(file);
      compare("restored backup", JSON.readTree(restored.execute(QUERY).json()).at("/data/T"));
    }
  }

  /** Reads all documents, and again after each has been updated with what was read. */
  private void read(EmbeddedDatabase database) throws Exception {
    var got = new ArrayList<Map<String, @Nullable Object>>();
    try (ChangeSubscription changes = database.subscribe(ChangePosition.OLDEST, "T")) {
      var latest = new HashMap<String, Map<String, @Nullable Object>>();
      for (Optional<DocumentChange> change = changes.next(Duration.ZERO);
          change.isPresent();
          change = changes.next(Duration.ZERO)) {
        latest.put(change.get().docId(), change.get().document());
      }
      compare("embedded subscription", reparsed(latest.values()));
      latest.keySet().forEach(id -> got.add(database.collection("T").get(id).orElseThrow()));
    }
    compare("embedded get", reparsed(got));
    got.forEach(it -> database.collection("T").update(String.valueOf(it.get("_docID")), it));
    compare("embedded query", reparsed(database.execute(QUERY).data().get("T")));
  }

  /** Compares documents with what was written. The last document of a name counts. */
  private void compare(String route, Iterable<JsonNode> documents) throws Exception {
    var byName = new HashMap<String, JsonNode>();
    documents.forEach(document -> byName.put(document.path("name").asText(), document));
    byName.keySet().removeIf(name -> name.startsWith("unused"));
    assertThat(byName.keySet()).as(route).isEqualTo(written.keySet());
    for (Map.Entry<String, JsonNode> document : byName.entrySet()) {
      ValueSample sample = written.get(document.getKey());
      JsonNode value = document.getValue().get(sample.field());
      if (sample.returned() == null
          || !JSON.readTree(sample.returned())
              .equals(ValueRoutesTest::compareScalars, value == null ? NullNode.instance : value)) {
        faults.add(document.getKey() + " -> " + route + ": " + sample + " became " + value);
      }
    }
  }

  private static int compareScalars(JsonNode one, JsonNode other) {
    return one.isNumber() && other.isNumber()
        ? one.decimalValue().compareTo(other.decimalValue())
        : one.equals(other) ? 0 : 1;
  }

  /** Returns Java values as JSON, with the shortest digits of each double. */
  private static JsonNode reparsed(@Nullable Object value) throws Exception {
    return JSON.readTree(
        JSON.writer().with(StreamWriteFeature.USE_FAST_DOUBLE_WRITER).writeValueAsBytes(value));
  }

  private static JsonNode send(
      DefraClient client, String method, String path, @Nullable String body) throws Exception {
    NodeAnswer response =
        client.exchange(
            method, "/api/v0" + path, body == null ? null : body.getBytes(StandardCharsets.UTF_8));
    JsonNode json = JSON.readTree(response.body());
    if (!response.isSuccess()) {
      assertThat(response.status()).as("%s", json).isBetween(400, 499);
      throw new DefraException(ErrorCode.INVALID_REQUEST, json.toString());
    }
    return json;
  }

  private static String pathBody(Path file) throws Exception {
    return JSON.writeValueAsString(Map.of("filepath", file.toString()));
  }

  private static String json(String name, ValueSample sample) {
    return "{\"name\":\"" + name + "\",\"" + sample.field() + "\":" + sample.json() + "}";
  }

  private static Map<String, @Nullable Object> map(String name, ValueSample sample) {
    var document = new HashMap<String, @Nullable Object>(Map.of("name", name));
    document.put(sample.field(), sample.object());
    return document;
  }
}
