package io.defradb.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.crypto.KeyType;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.LoginSettings;
import io.defradb.identity.BearerTokens;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A node on disk with an owner, required logins and an audit log. In requests, {@code '} stands for
 * a quote.
 */
public final class ClosedNode implements AutoCloseable {
  public static final Person OWNER = Person.make(KeyType.SECP256K1);

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String POLICY =
"""
name: books
resources:
  book:
    permissions:
      read: {expr: owner + (reader - banned)}
      update: {expr: owner}
      delete: {expr: owner}
    relations: {owner: {types: [actor]}, reader: {types: [actor]}, banned: {types: [actor]}}
""";

  public final Path root;
  public final DefraNode node;

  /** Runs as the owner, in the folder that contains the root. */
  public final InProcessCli cli;

  /** The owner's token. */
  public final String owner;

  public ClosedNode(Path root, String... trustedProxies) {
    this(root, NodeConfig.Durability.OS, trustedProxies);
  }

  public ClosedNode(Path root, NodeConfig.Durability durability, String... trustedProxies) {
    NodeConfig open = TestNodes.onDisk(root);
    NodeConfig.Store store = open.store();
    NodeConfig.Api api =
        open.api()
            .with(
                new LoginSettings(
                    true, Duration.ZERO, null, null, List.of(trustedProxies), false, null),
                new AuditSettings(root.resolve("audit.jsonl"), AuditSettings.Level.ADMIN));
    this.root = root;
    this.node =
        DefraNode.start(
            new NodeConfig(
                root,
                api,
                new NodeConfig.Store(false, store.directory(), store.isEncrypted(), durability),
                open.keys(),
                open.net(),
                new NodeConfig.Acp(true, "local", OWNER.identity()),
                5,
                false,
                null));
    this.cli = BackedUpNode.cli(root.getParent(), node).with("DEFRA_IDENTITY", OWNER.key());
    this.owner = token(OWNER);
  }

  public String token(Person person) {
    return BearerTokens.mint(
        person.identity(), node.url().getAuthority(), Instant.now(), Duration.ofHours(1));
  }

  /** Sends a request. {@code headers} are names and values in turn. */
  public HttpResponse<String> send(
      String token, String method, String path, String body, String... headers) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(node.url() + "/api/v0" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .header("Authorization", "Bearer " + token);
    return HTTP.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Sends a request of the owner, which must succeed. */
  public JsonNode ok(String method, String path, String body) throws Exception {
    HttpResponse<String> response = send(owner, method, path, body);
    assertThat(response.statusCode()).as("%s %s: %s", method, path, response.body()).isEqualTo(200);
    return BackedUpNode.JSON.readTree(response.body());
  }

  public JsonNode graphql(String token, String query, String... headers) throws Exception {
    return BackedUpNode.JSON.readTree(
        send(token, "POST", "/graphql", "{'query':'" + query.replace("'", "\\'") + "'}", headers)
            .body());
  }

  /**
   * Adds a policy with the relations {@code reader} and {@code banned}, and returns its directive.
   */
  public String addPolicy() throws Exception {
    return "@policy(id: '"
        + ok("POST", "/acp/document/policy", POLICY).get("PolicyID").asText()
        + "', resource: 'book')";
  }

  /** Adds the protected type {@code Book}, and the role {@code clerk} for all collections. */
  public void addBooks() throws Exception {
    ok("POST", "/schema", "type Book " + addPolicy() + " { title: String @key pages: Int }");
    ok("PUT", "/roles/clerk", "{'read':['*'],'write':['*']}");
  }

  /** Creates a book, and returns its DocID. */
  public String addBook(String token, String title) throws Exception {
    JsonNode response =
        graphql(token, "mutation{create_Book(input:{title:'" + title + "'}){_docID}}");
    assertThat(response.path("errors")).isEmpty();
    return response.findValue("_docID").asText();
  }

  /** Returns a new API key with the role {@code clerk}. */
  public String addKey(String name) throws Exception {
    return ok("POST", "/api-keys", "{'name':'" + name + "','roles':['clerk']}").get("key").asText();
  }

  /** Grants a relationship by POST, or revokes it by DELETE. */
  public JsonNode relate(
      String method, String collection, String docId, String relation, String actor)
      throws Exception {
    return ok(
        method,
        "/acp/document/relationship",
        "{'CollectionName':'%s','DocID':'%s','Relation':'%s','TargetActor':'%s'}"
            .formatted(collection, docId, relation, actor));
  }

  /** Adds a backup with keys to the folder {@code target}. */
  public InProcessCli.Ran backUp(String... flags) {
    return cli.run("backup create target --include-keys " + String.join(" ", flags)).ok();
  }

  public List<JsonNode> audit() throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    for (String line : Files.readAllLines(root.resolve("audit.jsonl"))) {
      lines.add(BackedUpNode.JSON.readTree(line));
    }
    return lines;
  }

  @Override
  public void close() {
    node.close();
  }
}
