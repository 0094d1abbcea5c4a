package io.defradb.benchmarks.peer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An in-process, in-memory DefraDB node, many of which a benchmark starts to measure the cost of
 * pub/sub subscriptions to single documents. Its documents have a version field.
 */
final class LocalNode implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final String LOCAL = "127.0.0.1";

  private final DefraNode node;

  LocalNode(Path root, NodeConfig.Topics topics, List<String> peers) throws Exception {
    this.node =
        DefraNode.start(
            new NodeConfig(
                root,
                new NodeConfig.Api(LOCAL, 0, List.of(), null, false),
                new NodeConfig.Store(true, root.resolve("data"), false, NodeConfig.Durability.OS),
                new NodeConfig.Keys(null, false, KeyType.ED25519),
                new NodeConfig.Net(
                    true,
                    List.of("/ip4/" + LOCAL + "/tcp/0"),
                    peers,
                    true,
                    false,
                    false,
                    List.of(Duration.ofSeconds(1)),
                    null,
                    false,
                    NodeConfig.Reach.DEFAULT,
                    topics),
                new NodeConfig.Acp(false, "none", null),
                5,
                true,
                null));
    send("POST", "/api/v0/schema", "type Item { number: Int version: Int }");
  }

  private String send(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        CLIENT.send(
            HttpRequest.newBuilder(
                    URI.create("http://" + LOCAL + ":" + node.httpAddress().getPort() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IllegalStateException(response.body());
    }
    return response.body();
  }

  private JsonNode graphql(String request) throws IOException, InterruptedException {
    String body = JSON.createObjectNode().put("query", request).toString();
    return JSON.readTree(send("POST", "/api/v0/graphql", body)).get("data");
  }

  String address() throws IOException, InterruptedException {
    JsonNode info = JSON.readTree(send("GET", "/api/v0/p2p/info", ""));
    return info.get("Addrs").get(0).asText() + "/p2p/" + info.get("ID").asText();
  }

  /** Creates documents and returns their DocIDs as a JSON array. */
  String create(int count) throws IOException, InterruptedException {
    int first = node.httpAddress().getPort() * count; // groups have different documents
    String inputs =
        IntStream.range(0, count)
            .mapToObj(i -> "{number: " + (first + i) + ", version: 0}")
            .collect(Collectors.joining(","));
    JsonNode created = graphql("mutation { create_Item(input: [" + inputs + "]) { _docID } }");
    return JSON.createArrayNode().addAll(created.findValues("_docID")).toString();
  }

  void subscribe(String docIds) throws IOException, InterruptedException {
    send("POST", "/api/v0/p2p/documents", docIds);
  }

  /** Changes all documents. */
  void update(int version) throws IOException, InterruptedException {
    graphql("mutation { update_Item(input: {version: " + version + "}) { _docID } }");
  }

  /** Returns the number of documents with a version. */
  int count(int version) throws IOException, InterruptedException {
    return graphql("query { _count(Item: {filter: {version: {_eq: " + version + "}}}) }")
        .get("_count")
        .asInt();
  }

  double metric(String name) throws IOException, InterruptedException {
    return send("GET", "/metrics", "")
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Override
  public void close() {
    node.close();
  }
}
