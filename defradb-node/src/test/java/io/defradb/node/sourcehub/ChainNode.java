package io.defradb.node.sourcehub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.NodeAccess;
import io.defradb.cli.Main;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Keyring;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import io.defradb.sourcehub.chain.TestChain;
import io.defradb.testing.FreePorts;
import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node whose account has coins on a test chain. It runs in this process, or as a program of this
 * project or of the reference. In requests and responses, {@code '} stands for a quote.
 */
final class ChainNode implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Duration PATIENCE = Duration.ofSeconds(90);
  static final Duration CACHE_TIME = Duration.ofMillis(200);
  static final Person ANN = Person.make(KeyType.SECP256K1);
  static final Person BOB = Person.make(KeyType.SECP256K1);
  static final String POLICY =
      """
      name: notes
      resources:
        note:
          permissions:
            read: {expr: owner + reader + auditor}
            update: {expr: owner + editor}
            delete: {expr: owner}
            audit: {expr: owner + auditor}
          relations:
            owner: {types: [actor]}
            reader: {types: [actor]}
            editor: {types: [actor]}
            auditor: {types: [actor]}
      """;

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String KEY_NAME = "account";

  /** The node's own identity, which needs no permission. */
  final Person self = Person.make(KeyType.SECP256K1);

  final String account;
  private final TestChain chain;
  private final Path root;
  private final int port = FreePorts.next();
  private @Nullable DefraNode node;
  private @Nullable Process process;

  ChainNode(TestChain chain, Path root) {
    this.chain = chain;
    this.root = root;
    var random = new SecureRandom();
    PrivateKey key = PrivateKey.generate(KeyType.SECP256K1, random);
    var keyring = new FileKeyring(root.resolve("keys"), TestNodes.SECRET, random);
    keyring.set(KEY_NAME, key.raw().toArray());
    keyring.set(Keyring.NODE_IDENTITY_KEY, self.identity().toStored());
    this.account = chain.fund(key.publicKey(), 1_000_000);
  }

  /** Returns the node's configuration; it connects to {@code peers} at its start. */
  NodeConfig config(
      String acpType, boolean hasNetwork, boolean isInMemory, Duration cacheTime, String... peers) {
    NodeConfig other =
        TestNodes.config(
            root,
            isInMemory,
            new NodeConfig.KeyringFolder(root.resolve("keys"), TestNodes.SECRET),
            port);
    var sourceHub =
        new NodeConfig.SourceHub(
            TestChain.ID,
            chain.grpcAddress(),
            chain.cometAddress(),
            KEY_NAME,
            "sourcehub",
            "200uopen",
            cacheTime);
    return new NodeConfig(
        root,
        other.api(),
        other.store(),
        other.keys(),
        hasNetwork ? TestNodes.networked(root, List.of(peers)).net() : other.net(),
        new NodeConfig.Acp(false, acpType, null, NodeAccess.Scope.NODE, sourceHub, true),
        5,
        true,
        null);
  }

  ChainNode start(NodeConfig config) {
    node = DefraNode.start(config);
    return this;
  }

  /** Starts the node in this process and in memory, with a network. */
  ChainNode start(String... peers) {
    return start(config("source-hub", true, true, CACHE_TIME, peers));
  }

  /** Starts the node as a program. Both kinds take the same settings. */
  ChainNode startProgram(boolean isReference) throws IOException {
    List<String> command =
        new ArrayList<>(
            isReference
                ? List.of(System.getProperty("reference"))
                : JavaCommand.running(Main.class, "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("start", "--rootdir", root.toString(), "--url", host()));
    command.addAll(List.of("--document-acp-type", "source-hub"));
    command.addAll(
        isReference
            ? List.of(
                "--p2paddr",
                "/ip4/127.0.0.1/tcp/0",
                "--replicator-retry-intervals",
                "1,1,1,1,1,1,1,1")
            : List.of("--no-p2p"));
    Files.writeString(
        root.resolve("config.yaml"),
        """
        acp:
          document:
            sourceHub: {ChainID: %s, GRPCAddress: "%s", CometRPCAddress: "%s", KeyName: %s}
        """
            .formatted(TestChain.ID, chain.grpcAddress(), chain.cometAddress(), KEY_NAME));
    Path log = root.resolve("log");
    var program =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    program.environment().put("DEFRA_KEYRING_SECRET", TestNodes.SECRET);
    program.environment().put("HOME", root.toString());
    Process started = program.start();
    process = started;
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() ->
            !started.isAlive()
                || call(Person.NOBODY, "GET", "/collections", "").statusCode() == 200);
    assertThat(started.isAlive()).as(Files.readString(log)).isTrue();
    return this;
  }

  String host() {
    return "127.0.0.1:" + port;
  }

  /** Returns a request with a token that authorizes the node's account. */
  HttpRequest.Builder request(Person person, String method, String path, String body) {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + host() + "/api/v0" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (person.identity() != null) {
      request.header(
          "Authorization",
          "Bearer "
              + BearerTokens.mint(
                  person.identity(), host(), Instant.now(), BearerTokens.LIFETIME, account, null));
    }
    return request.header("Content-Type", "application/json");
  }

  static CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Opens a stream of events, and returns its lines. */
  Stream<String> subscribe(Person person, String subscription) {
    var request =
        request(person, "POST", "/graphql", body(subscription))
            .header("Accept", "text/event-stream");
    return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines()).join().body();
  }

  HttpResponse<String> call(Person person, String method, String path, String body) {
    return send(request(person, method, path, body.replace('\'', '"'))).join();
  }

  /** Sends a request that must succeed. */
  String ok(Person person, String method, String path, String body) {
    HttpResponse<String> response = call(person, method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body().strip().replace('"', '\'');
  }

  static String body(String graphql) {
    return JSON.createObjectNode().put("query", graphql.replace('\'', '"')).toString();
  }

  String query(Person person, String graphql) {
    return call(person, "POST", "/graphql", body(graphql)).body().strip().replace('"', '\'');
  }

  /** Returns the first value of a field in a response. */
  static String value(String response, String field) {
    Matcher found = Pattern.compile("'" + field + "': ?'?([^',}]*)").matcher(response);
    assertThat(found.find()).as(response).isTrue();
    return found.group(1);
  }

  String addPolicy() {
    return value(ok(ANN, "POST", "/acp/document/policy", POLICY), "PolicyID");
  }

  ChainNode addNotes(String policyId, String furtherFields) {
    ok(
        ANN,
        "POST",
        "/schema",
        "type Note @policy(id: '%s', resource: 'note') { title: String text: String %s }"
            .formatted(policyId, furtherFields));
    return this;
  }

  static String creation(String text) {
    return "mutation{create_Note(input:{text:'" + text + "'}){_docID}}";
  }

  String create(Person owner, String text) {
    return value(query(owner, creation(text)), "_docID");
  }

  String update(Person person, String docId, String input) {
    return query(
        person, "mutation{update_Note(docID:'" + docId + "',input:{" + input + "}){_docID}}");
  }

  /** Returns the texts of all notes that a caller may read. */
  List<String> texts(Person person) {
    String response = query(person, "{Note{text}}");
    assertThat(response).doesNotContain("error");
    return Pattern.compile("'text':'([^']*)")
        .matcher(response)
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  void awaitTexts(Person person, String... expected) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(texts(person)).containsExactlyInAnyOrder(expected));
  }

  static String relationship(String docId, String relation, String actor) {
    return "{'CollectionName':'Note','DocID':'%s','Relation':'%s','TargetActor':'%s'}"
        .formatted(docId, relation, actor);
  }

  /** Grants ({@code POST}) or revokes ({@code DELETE}) a relation to a document of Ann. */
  String relate(String method, String docId, String relation, Person actor) {
    return ok(
        ANN, method, "/acp/document/relationship", relationship(docId, relation, actor.did()));
  }

  String peerAddress() {
    String info = ok(ANN, "GET", "/p2p/info", "");
    return info.replaceFirst(".*'(/ip4/[^']*).*", "$1") + "/p2p/" + value(info, "ID");
  }

  void replicateTo(ChainNode target) {
    ok(
        ANN,
        "POST",
        "/p2p/replicators",
        "{'Info':" + target.ok(ANN, "GET", "/p2p/info", "") + ",'Collections':['Note']}");
  }

  /** Closes a node in this process, or kills a program. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
    if (node != null) {
      node.close();
      node = null;
    }
  }
}
