package io.defradb.node.testing;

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
import org.jspecify.annotations.Nullable;

/** Creates configurations of nodes for tests, and sends requests to them. */
public final class TestNodes {
  public static final String SECRET = "test secret";
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private TestNodes() {}

  public static NodeConfig inMemory(Path root) {
    return config(root, true, null, 0);
  }

  public static NodeConfig onDisk(Path root) {
    return config(root, false, new NodeConfig.KeyringFolder(root.resolve("keys"), SECRET), 0);
  }

  public static NodeConfig config(
      Path root, boolean isInMemory, NodeConfig.@Nullable KeyringFolder keyring, int port) {
    return new NodeConfig(
        root,
        new NodeConfig.Api("127.0.0.1", port, List.of("https://a.example"), null, true),
        new NodeConfig.Store(
            isInMemory, root.resolve("data"), keyring != null, NodeConfig.Durability.OS),
        new NodeConfig.Keys(keyring, true, KeyType.SECP256K1),
        new NodeConfig.Net(
            false, List.of(), List.of(), false, false, false, List.of(Duration.ofSeconds(1))),
        new NodeConfig.Acp(false, "none", null),
        5,
        true,
        null);
  }

  /** Returns the settings of {@link #networked(Path, List)} with the given ports. */
  public static NodeConfig networked(Path root, int httpPort, int p2pPort, List<String> peers) {
    NodeConfig other = networked(root, peers);
    NodeConfig.Net net = other.net();
    return new NodeConfig(
        root,
        new NodeConfig.Api("127.0.0.1", httpPort, List.of(), null, true),
        other.store(),
        other.keys(),
        new NodeConfig.Net(
            true,
            List.of("/ip4/127.0.0.1/tcp/" + p2pPort),
            peers,
            net.hasPubSub(),
            net.hasRelay(),
            net.hasKeyExchange(),
            net.retryIntervals()),
        other.acp(),
        5,
        true,
        null);
  }

  /** Returns a configuration with a network on any free port. */
  public static NodeConfig networked(Path root, List<String> peers) {
    NodeConfig alone = onDisk(root);
    return new NodeConfig(
        root,
        alone.api(),
        alone.store(),
        alone.keys(),
        new NodeConfig.Net(
            true,
            List.of("/ip4/127.0.0.1/tcp/0"),
            peers,
            true,
            false,
            true,
            List.of(Duration.ofSeconds(1))),
        alone.acp(),
        5,
        true,
        null);
  }

  /** Returns a configuration without topics. */
  public static NodeConfig withoutPubSub(Path root, List<String> peers) {
    NodeConfig other = networked(root, peers);
    NodeConfig.Net net = other.net();
    return new NodeConfig(
        root,
        other.api(),
        other.store(),
        other.keys(),
        new NodeConfig.Net(true, net.addresses(), peers, false, false, true, net.retryIntervals()),
        other.acp(),
        5,
        true,
        null);
  }

  /** Returns the configuration with other topics. */
  public static NodeConfig withTopics(NodeConfig other, NodeConfig.Topics topics) {
    NodeConfig.Net net = other.net();
    return new NodeConfig(
        other.rootDirectory(),
        other.api(),
        other.store(),
        other.keys(),
        new NodeConfig.Net(
            true,
            net.addresses(),
            net.peers(),
            net.hasPubSub(),
            net.hasRelay(),
            net.hasKeyExchange(),
            net.retryIntervals(),
            net.webSocketTls(),
            net.hasDiscovery(),
            net.reach(),
            topics),
        other.acp(),
        5,
        true,
        null);
  }

  /** Returns the configuration with document access control, and public documents. */
  public static NodeConfig protecting(NodeConfig open) {
    return new NodeConfig(
        open.rootDirectory(),
        open.api(),
        open.store(),
        open.keys(),
        open.net(),
        new NodeConfig.Acp(false, "local", null).withPublicDocuments(),
        5,
        true,
        null);
  }

  public static NodeConfig withoutConsole(Path root) {
    NodeConfig other = inMemory(root);
    return new NodeConfig(
        root,
        new NodeConfig.Api("127.0.0.1", 0, List.of(), null, false),
        other.store(),
        other.keys(),
        other.net(),
        other.acp(),
        5,
        true,
        null);
  }

  /** Returns the page that a browser gets at the root path. */
  public static String page(DefraNode node) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + "/");
    return CLIENT
        .send(
            HttpRequest.newBuilder(uri).header("Accept", "text/html,*/*;q=0.8").build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  public static HttpResponse<String> sendRequest(
      DefraNode node, String method, String path, String body)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path);
    return CLIENT.send(
        HttpRequest.newBuilder(uri)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /**
   * Returns the body of the response to a request in a transaction. {@code request} has no quotes.
   */
  public static String graphqlIn(DefraNode node, String transaction, String request)
      throws IOException, InterruptedException {
    return postIn(node, transaction, "/api/v0/graphql", "{\"query\":\"" + request + "\"}")
        .body()
        .strip();
  }

  /** Sends a request in a transaction. */
  public static HttpResponse<String> postIn(
      DefraNode node, String transaction, String path, String body)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path);
    return CLIENT.send(
        HttpRequest.newBuilder(uri)
            .header("x-defradb-tx", transaction)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the body of the response. {@code request} has no quotes. */
  public static String graphql(DefraNode node, String request)
      throws IOException, InterruptedException {
    return sendRequest(node, "POST", "/api/v0/graphql", "{\"query\":\"" + request + "\"}")
        .body()
        .strip();
  }
}
