package io.defradb.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.node.DefraNode;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node for embedded databases to sync with. It keeps its address and folder across restarts. */
public final class SyncHub implements AutoCloseable {
  public static final Duration PATIENCE = Duration.ofSeconds(60);
  public static final String NOTE =
      "type Note { text: String site: String likes: Int @crdt(type: pncounter) }";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path root;
  private final int port = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private @Nullable DefraNode node;

  public SyncHub(Path root) throws IOException {
    this.root = root;
  }

  public void start(String... schemaSteps) throws Exception {
    node = DefraNode.start(TestNodes.networked(root, httpPort, port, List.of()));
    for (String step : schemaSteps) {
      send("POST", "/schema", step);
    }
  }

  public DefraClient client() {
    return DefraClient.connect("http://127.0.0.1:" + httpPort);
  }

  public String address() {
    return "/ip4/127.0.0.1/tcp/" + port;
  }

  public JsonNode send(String method, String path, String body) throws Exception {
    HttpResponse<String> response = TestNodes.sendRequest(node, method, "/api/v0" + path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  /** Runs a request in which single quotes stand for double quotes, and returns its data. */
  public JsonNode graphql(String request) throws Exception {
    JsonNode response =
        send(
            "POST",
            "/graphql",
            JSON.writeValueAsString(Map.of("query", request.replace('\'', '"'))));
    assertThat(response.get("errors")).isNull();
    return response.get("data");
  }

  public String create(String input) throws Exception {
    return graphql("mutation { create_Note(input: " + input + ") { _docID } }")
        .findPath("_docID")
        .asText();
  }

  public void update(String docId, String input) throws Exception {
    graphql("mutation { update_Note(docID: '" + docId + "', input: " + input + ") { _docID } }");
  }

  public List<String> texts() throws Exception {
    return graphql("{ Note { text } }").findValuesAsText("text");
  }

  public static List<String> texts(EmbeddedDatabase database) throws IOException {
    return JSON.readTree(database.execute("{ Note { text } }").toString()).findValuesAsText("text");
  }

  public String digest() throws Exception {
    return send("GET", "/p2p/digest", "").findPath("Digest").asText();
  }

  @Override
  public void close() {
    if (node != null) {
      node.close();
      node = null;
    }
  }
}
