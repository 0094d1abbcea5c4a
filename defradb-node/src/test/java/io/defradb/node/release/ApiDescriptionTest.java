package io.defradb.node.release;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The served OpenAPI document is valid, complete and correct. */
class ApiDescriptionTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path root;
  private DefraNode node;
  private JsonNode document;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    document = JSON.readTree(sendRequest(node, "GET", "/openapi.json", "").body());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenTheDocument_whenParsedByAnother_thenItIsOpenApi() {
    SwaggerParseResult parsed = new OpenAPIV3Parser().readContents(document.toString(), null, null);
    assertThat(parsed.getMessages()).isEmpty();
    assertThat(parsed.getOpenAPI().getOpenapi()).isEqualTo("3.0.3");
    assertThat(parsed.getOpenAPI().getServers()).hasSize(1);
  }

  @Test
  void givenTheRoutesOfTheReference_thenEachIsHereUnderItsOperationId() throws Exception {
    List<String> rows;
    try (InputStream golden =
        Objects.requireNonNull(getClass().getResourceAsStream("/golden/http/operations.txt"))) {
      rows = new String(golden.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    assertThat(rows).hasSize(57);
    for (String row : rows) {
      String[] parts = row.split(" ", 3);
      JsonNode operation = operation(parts[0], parts[1]);
      assertThat(operation.path("operationId").asText()).as(row).isEqualTo(parts[2]);
      assertThat(operation.path("responses").path("200").isObject()).as(row).isTrue();
    }
  }

  @Test
  void givenEveryOperation_thenItsIdIsItsOwnAndItsPathParametersAreDescribed() {
    var ids = new HashSet<String>();
    document
        .get("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(method -> {
                  JsonNode operation = method.getValue();
                  assertThat(ids.add(operation.get("operationId").asText()))
                      .as("%s %s", method.getKey(), path.getKey())
                      .isTrue();
                  Set<String> described = new TreeSet<>();
                  operation
                      .path("parameters")
                      .forEach(parameter -> {
                        if (parameter.get("in").asText().equals("path")) {
                          described.add("{" + parameter.get("name").asText() + "}");
                        }
                      });
                  Set<String> written = new TreeSet<>();
                  for (String segment : path.getKey().split("/", -1)) {
                    if (segment.startsWith("{")) {
                      written.add(segment);
                    }
                  }
                  assertThat(described).as(path.getKey()).isEqualTo(written);
                }));
  }

  private JsonNode operation(String method, String path) {
    return document.get("paths").path(path).path(method.toLowerCase(Locale.ROOT));
  }

  /** A request with its path in the document. */
  private record Exchange(String method, String target, String path, String body) {
    static Exchange of(String method, String path, String body) {
      return new Exchange(method, path, path, body);
    }
  }

  @Test
  void givenRealAnswers_whenHeldAgainstTheDocument_thenEachIsAsItSays() throws Exception {
    sendRequest(
        node,
        "POST",
        "/api/v0/schema",
        "type Author { name: String books: [Book] } type Book @index(includes: [{field:"
            + " \"title\"}]) { title: String @default(string: \"x\") author: Author tags: [String!]"
            + " @constraints(size: 2) }");
    sendRequest(
        node, "POST", "/api/v0/collections/Author", "[{\"name\":\"Ann\"},{\"name\":\"Bob\"}]");
    String bob =
        JSON.readTree(
                TestNodes.graphql(node, "{Author(filter: {name: {_eq: \\\"Bob\\\"}}){_docID}}"))
            .at("/data/Author/0/_docID")
            .asText();
    String lens = "{\"CollectionID\":\"x\",\"Data\":[{\"name\":\"Ann\"}]}";
    var exchange = new ArrayList<Exchange>();
    exchange.add(Exchange.of("GET", "/collections", ""));
    exchange.add(Exchange.of("GET", "/schema", ""));
    exchange.add(Exchange.of("POST", "/schema", "type Late { x: Int }"));
    exchange.add(
        Exchange.of(
            "POST",
            "/view",
            "{\"Query\":\"Author { name }\",\"SDL\":\"type Named @materialized(if: false) { name:"
                + " String }\"}"));
    exchange.add(
        new Exchange("GET", "/collections/Author/" + bob, "/collections/{name}/{docID}", ""));
    exchange.add(
        new Exchange("GET", "/collections/Book/indexes", "/collections/{name}/indexes", ""));
    exchange.add(
        new Exchange(
            "POST",
            "/collections/Author/indexes",
            "/collections/{name}/indexes",
            "{\"Name\":\"n\",\"Fields\":[{\"Name\":\"name\",\"Descending\":true}],\"Unique\":false}"));
    exchange.add(Exchange.of("GET", "/collections/indexes", ""));
    exchange.add(
        new Exchange(
            "PATCH",
            "/collections/Author",
            "/collections/{name}",
            "{\"filter\":{\"name\":{\"_eq\":\"Ann\"}},\"updater\":\"{\\\"name\\\":\\\"Cid\\\"}\"}"));
    exchange.add(
        new Exchange(
            "DELETE",
            "/collections/Author",
            "/collections/{name}",
            "{\"filter\":\"{name: {_eq: \\\"Cid\\\"}}\"}"));
    exchange.add(Exchange.of("POST", "/graphql", "{\"query\":\"{Author{name}}\"}"));
    exchange.add(Exchange.of("POST", "/graphql", "{\"query\":\"{Nope{name}}\"}"));
    exchange.add(new Exchange("GET", "/graphql?query=%7BAuthor%7Bname%7D%7D", "/graphql", ""));
    exchange.add(Exchange.of("POST", "/tx", ""));
    exchange.add(Exchange.of("POST", "/tx/concurrent", ""));
    exchange.add(Exchange.of("GET", "/acp/node/status", ""));
    exchange.add(Exchange.of("GET", "/node/identity", ""));
    exchange.add(new Exchange("POST", "/lens/registry/x/up", "/lens/registry/{version}/up", lens));
    exchange.add(
        Exchange.of(
            "POST",
            "/ccip",
            "{\"sender\":\"x\",\"data\":\"0x7b227175657279223a227b417574686f727b6e616d657d7d227d\"}"));
    exchange.add(Exchange.of("GET", "/changes/info", ""));
    exchange.add(new Exchange("GET", "/changes?include=before,after,delta", "/changes", ""));
    exchange.add(
        new Exchange("GET", "/changes/documents/" + bob, "/changes/documents/{docID}", ""));
    for (Exchange one : exchange) {
      check(one);
    }
  }

  private void check(Exchange exchange) throws Exception {
    HttpResponse<String> answer =
        sendRequest(node, exchange.method, "/api/v0" + exchange.target, exchange.body);
    assertThat(answer.statusCode()).as("%s: %s", exchange, answer.body()).isEqualTo(200);
    JsonNode content =
        operation(exchange.method, exchange.path).path("responses").path("200").path("content");
    String type = answer.headers().firstValue("Content-Type").orElse("");
    JsonNode described = content.path(type).path("schema");
    assertThat(described.isObject()).as("%s answers %s", exchange, type).isTrue();
    assertThat(schema(described).validate(answer.body(), InputFormat.JSON))
        .as("%s: %s", exchange, answer.body())
        .isEmpty();
  }

  /**
   * Returns the schema with its references. OpenAPI's {@code nullable} becomes a further type in
   * JSON Schema.
   */
  private Schema schema(JsonNode described) {
    ObjectNode whole = described.deepCopy();
    whole.set("components", document.path("components").deepCopy());
    nullable(whole);
    return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_4)
        .getSchema(whole.toString());
  }

  private static void nullable(JsonNode schema) {
    if (schema instanceof ObjectNode object
        && object.path("nullable").asBoolean()
        && object.path("type").isTextual()) {
      String type = object.get("type").asText();
      object.putArray("type").add(type).add("null");
    }
    schema.forEach(ApiDescriptionTest::nullable);
  }
}
