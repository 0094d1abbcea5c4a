package io.defradb.node.login;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.ClientCertificate;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeTokens;
import io.defradb.client.TrustedCertificates;
import io.defradb.crypto.KeyType;
import io.defradb.http.TestAuthority;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.LoginSettings;
import io.defradb.http.login.OpenIdProvider;
import io.defradb.identity.Identity;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** A node with TLS and an audit log that requires a login, and accepts every kind. */
final class LoginNode implements AutoCloseable {
  enum Kind {
    TOKEN,
    API_KEY,
    OIDC,
    CERTIFICATE
  }

  static final Duration TOKEN_LIFETIME_MAX = Duration.ofHours(1);

  final OpenIdProvider provider = new OpenIdProvider();
  final Path root;
  final Path authorityFile;
  final Path auditFile;
  final Identity ownerIdentity = Identity.generate(KeyType.SECP256K1, new SecureRandom());
  final Caller anonymous;
  final Caller owner;
  DefraNode node;

  private final TestAuthority authority = TestAuthority.root();
  private final SSLContext trusting;
  private final HttpClient http;

  LoginNode(Path root, AuditSettings.Level level) throws Exception {
    this.root = root;
    this.auditFile = root.resolve("audit.jsonl");
    this.authorityFile = Files.writeString(root.resolve("ca.pem"), authority.certificatePem());
    pem(authority.server(TestAuthority.ec("secp256r1")));
    this.trusting = TrustedCertificates.read(authorityFile);
    this.http = http(trusting);
    start(level);
    this.anonymous = new Caller("", this::url, http, () -> "", List.of());
    this.owner = signing(ownerIdentity);
  }

  void start(AuditSettings.Level level) {
    NodeConfig open = TestNodes.networked(root, List.of());
    Path server = root.resolve("server.pem");
    NodeConfig.Api api =
        new NodeConfig.Api(
                "127.0.0.1",
                0,
                List.of("https://a.example"),
                new NodeConfig.Tls(server, server),
                true)
            .with(
                new LoginSettings(
                    true,
                    TOKEN_LIFETIME_MAX,
                    provider.settings(),
                    authorityFile,
                    List.of(),
                    false,
                    null),
                new AuditSettings(auditFile, level));
    var access = new NodeConfig.Acp(true, "local", ownerIdentity);
    node =
        DefraNode.start(
            new NodeConfig(
                root, api, open.store(), open.keys(), open.net(), access, 5, true, null));
  }

  String url() {
    return "https://localhost:" + node.httpAddress().getPort();
  }

  private static HttpClient http(SSLContext tls) {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
  }

  private Path pem(TestAuthority holder) throws Exception {
    return Files.writeString(
        root.resolve(holder.name() + ".pem"), holder.certificatePem() + holder.pkcs8());
  }

  /** Returns the file with a new client certificate and its key. */
  Path certificate(String name) throws Exception {
    return pem(authority.client(name));
  }

  /** Returns a caller whose certificate is from another authority with the same name. */
  Caller withForeignCertificate(String name) throws Exception {
    return certified(name, pem(TestAuthority.root().client(name)));
  }

  private Caller certified(String name, Path pem) {
    return new Caller(
        "did:cert:" + name,
        this::url,
        http(ClientCertificate.read(pem, authorityFile)),
        () -> "",
        List.of());
  }

  /** Returns a caller whose tokens the Java client creates for the running node. */
  Caller signing(Identity identity) {
    URI url = URI.create(url());
    Duration wait = Duration.ofMinutes(1);
    try (var client = new DefraClient(new ClientSettings(url, () -> "", wait, wait, trusting))) {
      return bearing(
          identity.did(),
          NodeTokens.forNode(url, client, identity, TOKEN_LIFETIME_MAX, InstantSource.system())
              .get());
    }
  }

  private Caller bearing(String did, String token) {
    Supplier<String> constant = () -> token;
    return new Caller(did, this::url, http, constant, List.of());
  }

  /** Creates a login. Its roles come with an API key or in a claim, and are granted to others. */
  Caller login(Kind kind, String name, String... roles) throws Exception {
    Caller caller =
        switch (kind) {
          case TOKEN -> signing(Identity.generate(KeyType.SECP256K1, new SecureRandom()));
          case API_KEY -> bearing("did:apikey:" + name, key(name, roles).get("key").asText());
          case OIDC -> bearing("did:oidc:" + name, provider.token(name, roles));
          case CERTIFICATE -> certified(name, certificate(name));
        };
    if (kind == Kind.TOKEN || kind == Kind.CERTIFICATE) {
      for (String role : roles) {
        owner.ok("POST", "/roles/" + role + "/principals", "{'principal':'" + caller.did() + "'}");
      }
    }
    return caller;
  }

  JsonNode key(String name, String... roles) throws Exception {
    return owner.ok(
        "POST",
        "/api-keys",
        "{'name':'" + name + "','roles':" + Caller.JSON.valueToTree(roles) + "}");
  }

  /** Grants a relation to the node. */
  Caller relate(Caller caller, String relation) throws Exception {
    owner.ok(
        "POST",
        "/acp/node/relationship",
        "{'Relation':'" + relation + "','TargetActor':'" + caller.did() + "'}");
    return caller;
  }

  List<JsonNode> audit() throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    for (String line : Files.readAllLines(auditFile)) {
      lines.add(Caller.JSON.readTree(line));
    }
    return lines;
  }

  @Override
  public void close() {
    node.close();
    provider.close();
  }
}
