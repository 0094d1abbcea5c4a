package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.InProcessCli;
import io.defradb.cli.Main;
import io.defradb.identity.Identity;
import io.defradb.node.testing.Findings;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.FreePorts;
import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A node in a process of its own. It keeps its folder and ports across restarts, and logs to a file
 * next to the folder. In requests, {@code '} stands for a quote.
 */
final class NodeProcess implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration START_WAIT = Duration.ofMinutes(2);

  private final Path root;
  private String host = "127.0.0.1:" + FreePorts.next();
  private List<String> launcher = List.of();
  private final int peerPort;

  /** Further variables for the next start. */
  final Map<String, String> environment = new HashMap<>();

  private @Nullable Process process;
  private @Nullable Person self;

  NodeProcess(Path root) {
    this(root, FreePorts.next());
  }

  NodeProcess(Path root, int peerPort) {
    this.root = root;
    this.peerPort = peerPort;
  }

  /** Prepares a process that runs {@code defradb} with these arguments. */
  static ProcessBuilder command(List<String> arguments) {
    List<String> words =
        JavaCommand.running(Main.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m");
    words.addAll(arguments);
    return new ProcessBuilder(words);
  }

  /** Lets later starts run in a network namespace. */
  void moveTo(SiteNetwork site) {
    host = site.insideAddress + ":" + FreePorts.next();
    launcher = site.launcher();
  }

  /** Starts the node, and waits until it serves requests. */
  void start(String... flags) throws IOException {
    launch(flags);
    awaitStarted();
  }

  /** Starts the process, and returns at once. */
  void launch(String... flags) throws IOException {
    var words = new ArrayList<>(List.of("start", "--rootdir", root.toString(), "--url", host));
    words.addAll(List.of("--p2paddr", listenAddress(), "--no-log-color"));
    words.addAll(List.of("--replicator-retry-intervals", "1,1"));
    words.addAll(List.of(flags));
    Files.createDirectories(root);
    ProcessBuilder builder = command(words).redirectErrorStream(true);
    builder.redirectOutput(Redirect.appendTo(log().toFile()));
    builder.environment().put("DEFRA_KEYRING_SECRET", TestNodes.SECRET);
    builder.environment().putAll(environment);
    builder.command().addAll(0, launcher);
    process = builder.start();
  }

  Path log() {
    return root.resolveSibling(root.getFileName() + ".log");
  }

  /** Waits until the node serves requests. */
  void awaitStarted() {
    Process started = process;
    await()
        .atMost(START_WAIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !started.isAlive() || isHealthy());
    assertThat(started.isAlive()).as(() -> this + " runs; its log:\n" + read(log())).isTrue();
  }

  private boolean isHealthy() throws IOException, InterruptedException {
    return Person.NOBODY.sendRequest(host, host, "GET", "/health-check", "").statusCode() == 200;
  }

  private static String read(Path log) {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Stops the node as an operator does. */
  void stop() throws InterruptedException {
    process.destroy();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("%s has stopped", this).isTrue();
  }

  long pid() {
    return process.pid();
  }

  String host() {
    return host;
  }

  String listenAddress() {
    return "/ip4/127.0.0.1/tcp/" + peerPort;
  }

  String address() throws IOException, InterruptedException {
    return listenAddress() + "/p2p/" + peerId();
  }

  String peerId() throws IOException, InterruptedException {
    return get("/p2p/info").get("ID").asText();
  }

  String did() throws IOException, InterruptedException {
    return get("/node/identity").get("DID").asText();
  }

  /** Returns the {@code data} of a response that must have no errors. */
  JsonNode graphql(Person caller, String request) throws IOException, InterruptedException {
    String query = JSON.writeValueAsString(request.replace('\'', '"'));
    JsonNode response = sendText(caller, "POST", "/graphql", "{\"query\":" + query + "}");
    assertThat(response.path("errors")).as("errors of %s at %s", request, this).isEmpty();
    return response.get("data");
  }

  JsonNode graphql(String request) throws IOException, InterruptedException {
    return graphql(Person.NOBODY, request);
  }

  /** Creates a document, and returns its DocID. */
  String create(Person owner, String type, String input) throws IOException, InterruptedException {
    return graphql(owner, "mutation{create_%s(input:{%s}){_docID}}".formatted(type, input))
        .findValue("_docID")
        .asText();
  }

  /** Updates a document that the caller must find. */
  void update(Person caller, String type, String docId, String input)
      throws IOException, InterruptedException {
    String request = "mutation{update_%s(docID:'%s',input:{%s}){_docID}}";
    assertThat(graphql(caller, request.formatted(type, docId, input)).findValuesAsText("_docID"))
        .containsExactly(docId);
  }

  /** Grants ({@code POST}) or revokes ({@code DELETE}) a relationship. */
  void relate(Person owner, String method, String type, String docId, String relation, String did)
      throws IOException, InterruptedException {
    String body = "{'CollectionName':'%s','DocID':'%s','Relation':'%s','TargetActor':'%s'}";
    body = body.formatted(type, docId, relation, did).replace('\'', '"');
    sendText(owner, method, "/acp/document/relationship", body);
  }

  void addSchema(String sdl) throws IOException, InterruptedException {
    sendText(Person.NOBODY, "POST", "/schema", sdl);
  }

  /** Returns the node's ID and address as JSON, in the form that replicators take. */
  String info() throws IOException, InterruptedException {
    return "{'ID':'%s','Addrs':['%s']}".formatted(peerId(), listenAddress());
  }

  /** Sets a replicator from this node to the target. */
  void replicateTo(NodeProcess target, String type, boolean isTrusted)
      throws IOException, InterruptedException {
    String body = "{'Info':%s,'Collections':['%s']".formatted(target.info(), type);
    if (isTrusted) {
      administer("POST", "/p2p/replicators", body + ",'Trusted':true}");
    } else {
      send("POST", "/p2p/replicators", body + "}");
    }
  }

  /** Sends a request with the node's own identity. */
  void administer(String method, String path, String json)
      throws IOException, InterruptedException {
    if (self == null) {
      var cli = new InProcessCli(root, Map.of("DEFRA_KEYRING_SECRET", TestNodes.SECRET));
      byte[] hex = cli.run("keyring export node-identity-key --rootdir .").ok().out();
      String stored = new String(hex, StandardCharsets.US_ASCII).strip();
      self = new Person(Identity.fromStored(HexFormat.of().parseHex(stored)));
    }
    sendText(self, method, path, json.replace('\'', '"'));
  }

  /** Fetches a document from the node's peers. */
  void fetch(String type, String docId) throws IOException, InterruptedException {
    send(
        "POST",
        "/p2p/documents/sync",
        "{'collectionName':'%s','docIDs':['%s']}".formatted(type, docId));
  }

  /** Erases a document, and returns the ID of the order. */
  String erase(String type, String docId) throws IOException, InterruptedException {
    String body = "{'collection':'%s','docIDs':['%s']}".formatted(type, docId);
    return send("POST", "/erasure/orders", body).findValue("order").asText();
  }

  /** Waits until this many nodes, including this one, have confirmed an erasure. */
  void awaitReceipts(String order, int count) {
    Replicas.eventually(() ->
        assertThat(get("/erasure/orders/" + order).get("nodes").findValuesAsText("state"))
            .filteredOn("confirmed"::equals)
            .hasSize(count));
  }

  /** Asserts that a verification of the store has no findings. */
  void assertIntact() throws IOException, InterruptedException {
    assertThat(Person.NOBODY.sendRequest(host, host, "POST", "/api/v0/storage/verify", "").body())
        .as("verification of %s", this)
        .endsWith(Findings.NONE);
  }

  JsonNode get(String path) throws IOException, InterruptedException {
    return send("GET", path, "");
  }

  JsonNode send(String method, String path, String json) throws IOException, InterruptedException {
    return sendText(Person.NOBODY, method, path, json.replace('\'', '"'));
  }

  /** Sends the body unchanged, and returns a response whose status must be 200. */
  JsonNode sendText(Person caller, String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response = caller.sendRequest(host, host, method, "/api/v0" + path, body);
    assertThat(response.statusCode())
        .as("%s %s at %s: %s", method, path, this, response.body())
        .isEqualTo(200);
    return JSON.readTree(response.body());
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public String toString() {
    return root.getFileName().toString();
  }
}
