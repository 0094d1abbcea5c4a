package io.defradb.system.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.defradb.client.NodeClient;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.connect.settings.NodeSetting;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.Servers;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both connectors log in to a node or to a proxy that requires a login, in a real worker. */
@Tag("long")
class ConnectorLoginsSystemTest {
  private static final String OWNER =
      Identity.generate(KeyType.SECP256K1, new SplittableRandom(7)).privateKey().raw().toHex();

  private static final String SQUID = "/usr/sbin/squid";

  @TempDir Path folder;
  private HttpServer provider;
  private String issuer;

  /** Starts a provider that issues tokens for one client ID, secret, scope and audience only. */
  @BeforeEach
  void startProvider() throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).keyID("1").generate();
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
    provider.createContext(
        "/.well-known/openid-configuration",
        call ->
            respond(call, 200, "{\"issuer\":\"%s\",\"jwks_uri\":\"%1$s/keys\"}".formatted(issuer)));
    provider.createContext("/keys", call -> respond(call, 200, new JWKSet(key).toString()));
    provider.createContext("/token", call -> issue(call, key));
    provider.start();
  }

  @AfterEach
  void stopProvider() {
    provider.stop(0);
  }

  private void issue(HttpExchange call, ECKey key) throws IOException {
    String login = "Basic " + Base64.getEncoder().encodeToString("kafka:secret".getBytes(UTF_8));
    String form = new String(call.getRequestBody().readAllBytes(), UTF_8);
    if (!login.equals(call.getRequestHeaders().getFirst("Authorization"))
        || !form.equals("grant_type=client_credentials&scope=data&audience=defradb")) {
      respond(call, 401, "{\"error\":\"invalid_client\"}");
      return;
    }
    var token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("1").build(),
            new JWTClaimsSet.Builder()
                .issuer(issuer)
                .audience("defradb")
                .subject("kafka")
                .expirationTime(Date.from(Instant.now().plusSeconds(600)))
                .build());
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException failure) {
      throw new IOException(failure);
    }
    respond(call, 200, "{\"access_token\":\"" + token.serialize() + "\",\"expires_in\":600}");
  }

  private static void respond(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, 0);
    call.getResponseBody().write(body.getBytes(UTF_8));
    call.close();
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {
        "defradb.api.key",
        "defradb.tls.client.file",
        "defradb.oidc.token.url",
        "defradb.oidc.client.id",
        "defradb.oidc.client.secret",
        "defradb.oidc.scope",
        "defradb.oidc.audience"
      })
  @Proves(
      of = DefraSourceConnector.class,
      value = {
        "defradb.api.key",
        "defradb.tls.client.file",
        "defradb.oidc.token.url",
        "defradb.oidc.client.id",
        "defradb.oidc.client.secret",
        "defradb.oidc.scope",
        "defradb.oidc.audience"
      })
  void givenEachLogin_whenTheSinkWritesWithIt_thenTheSourceReadsWithItAndNamesTheUser()
      throws Exception {
    TestCluster cluster = TestCluster.open();
    String server = selfSigned("node");
    String client = selfSigned("kafka");
    String trusted = folder.resolve("node.crt").toString();
    LocalNode place = OwnNode.place();
    String url = "https://127.0.0.1:" + place.port();
    Map<NodeSetting, String> access =
        Map.of(NodeSetting.URL, url, NodeSetting.TRUSTED, trusted, NodeSetting.IDENTITY_KEY, OWNER);
    NodeClient owner =
        NodeConnectionConfig.of(it -> access.getOrDefault(it, it.initial()))
            .client(Clock.systemUTC());
    try (OwnNode node =
        OwnNode.start(
            cluster,
            place,
            url,
            owner,
            "--pubkeypath",
            server,
            "--privkeypath",
            server,
            "--tls-client-ca",
            client,
            "--require-auth",
            "--node-acp-enable",
            "true",
            "--identity",
            OWNER,
            "--oidc-issuer",
            issuer,
            "--oidc-audience",
            "defradb")) {
      call(node, "PUT", "/roles/kafka", "{'read':['*'],'write':['*']}");
      String key = call(node, "POST", "/api-keys", "{'name':'kafka'}").get("key").asText();
      Map<String, String> anonymous = Map.of("defradb.url", url, "defradb.tls.ca.file", trusted);
      Map<String, Map<String, String>> logins =
          Map.of(
              "did:apikey:kafka", Map.of("defradb.api.key", key),
              "did:cert:kafka", Map.of("defradb.tls.client.file", client),
              "did:oidc:kafka",
                  Map.of(
                      "defradb.oidc.token.url",
                      issuer + "/token",
                      "defradb.oidc.client.id",
                      "kafka",
                      "defradb.oidc.client.secret",
                      "secret",
                      "defradb.oidc.scope",
                      "data",
                      "defradb.oidc.audience",
                      "defradb"));
      List<String> connectors = new ArrayList<>();
      for (Map.Entry<String, Map<String, String>> login : logins.entrySet()) {
        call(node, "POST", "/roles/kafka/principals", "{'principal':'" + login.getKey() + "'}");
        call(
            node,
            "POST",
            "/acp/node/relationship",
            "{'Relation':'connector','TargetActor':'" + login.getKey() + "'}");
        String collection = TestCluster.fresh("Logged");
        node.client.addSchema("type " + collection + " { id: String }");
        Map<String, String> settings = new HashMap<>(anonymous);
        settings.putAll(login.getValue());
        try (Topic records = Topic.create(cluster, TestCluster.fresh("logged"), 1)) {
          node.client.graphql(
              "mutation { create_" + collection + "(input: {id: \"first\"}) { id } }", Map.of());
          String source = cluster.addSource(collection, settings);
          connectors.addAll(List.of(source, cluster.addSink(records.name(), collection, settings)));
          try (Topic events = new Topic(cluster, source + "." + collection)) {
            assertThat(events.read(1, Duration.ofMinutes(3))).as("the snapshot").hasSize(1);
            records.write("{\"id\":\"second\"}", "{}");
            records.flush();

            assertThat(
                    events
                        .read(2, Duration.ofMinutes(3))
                        .get(1)
                        .value()
                        .at("/source/user")
                        .asText())
                .isEqualTo(login.getKey());
          }
        }
      }
      assertThatThrownBy(() -> cluster.addSource("Any", anonymous))
          .hasMessageContaining("authentication required");
      for (String connector : connectors) {
        cluster.connect.call("DELETE", "/connectors/" + connector, "");
      }
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "defradb.proxy")
  @Proves(of = DefraSourceConnector.class, value = "defradb.proxy")
  void givenANameThatOnlyTheProxyResolves_whenTheConnectorsHaveItsPassword_thenRecordsPass()
      throws Exception {
    assumeThat(Path.of(SQUID)).as("Squid").isExecutable();
    TestCluster cluster = TestCluster.open();
    String server = selfSigned("node");
    String trusted = folder.resolve("node.crt").toString();
    LocalNode place = OwnNode.place();
    String url = "https://127.0.0.1:" + place.port();
    Map<NodeSetting, String> access = Map.of(NodeSetting.URL, url, NodeSetting.TRUSTED, trusted);
    NodeClient client =
        NodeConnectionConfig.of(it -> access.getOrDefault(it, it.initial()))
            .client(Clock.systemUTC());
    int proxyPort = FreePorts.next();
    String collection = TestCluster.fresh("Proxied");
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "defradb.url", "https://hub.test:" + place.port(), "defradb.tls.ca.file", trusted));
    try (OwnNode node =
            OwnNode.start(
                cluster, place, url, client, "--pubkeypath", server, "--privkeypath", server);
        ManagedProcess squid = squid(proxyPort, place.port());
        Topic records = Topic.create(cluster, TestCluster.fresh("proxied"), 1)) {
      squid.start(Duration.ofMinutes(1), () -> Servers.isListening(proxyPort));
      node.client.addSchema("type " + collection + " { id: String }");
      settings.put("defradb.proxy", "http://ann:wrong@127.0.0.1:" + proxyPort);
      assertThatThrownBy(() -> cluster.addSource(collection, settings))
          .hasMessageContaining("rejects the user or the password");

      settings.put("defradb.proxy", "http://ann:s3cret@127.0.0.1:" + proxyPort);
      String source = cluster.addSource(collection, settings);
      String sink = cluster.addSink(records.name(), collection, settings);
      records.write("{\"id\":\"first\"}", "{}");
      records.flush();

      try (Topic events = new Topic(cluster, source + "." + collection)) {
        assertThat(events.read(1, Duration.ofMinutes(3)).get(0).value().at("/after/id").asText())
            .isEqualTo("first");
      }
      cluster.connect.call("DELETE", "/connectors/" + source, "");
      cluster.connect.call("DELETE", "/connectors/" + sink, "");
    }
  }

  /** Prepares a proxy to one port, for the user ann with the password s3cret. */
  private ManagedProcess squid(int port, int nodePort) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 hub.test\n");
    Files.writeString(folder.resolve("passwords"), "ann:$apr1$abcdefgh$M2T3erDstkD7SsE2QQnfH0\n");
    String settings =
        """
        http_port 127.0.0.1:%1$d
        hosts_file %2$s/hosts
        dns_nameservers 127.0.0.1
        visible_hostname squid.test
        pid_filename none
        access_log none
        cache_log /dev/null
        pinger_enable off
        shutdown_lifetime 0 seconds
        auth_param basic program /usr/lib/squid/basic_ncsa_auth %2$s/passwords
        acl users proxy_auth REQUIRED
        acl hub port %3$d
        http_access allow users hub
        http_access deny all
        """
            .formatted(port, folder, nodePort);
    Path file = Files.writeString(folder.resolve("squid.conf"), settings);
    return new ManagedProcess(
        "squid",
        folder,
        List.of(SQUID, "-N", "-n", "test" + port, "-f", file.toString()),
        Map.of());
  }

  private static JsonNode call(OwnNode node, String method, String path, String body)
      throws InterruptedException {
    return node.client.call(method, path, body.replace('\'', '"').getBytes(UTF_8));
  }

  /**
   * Returns the path of a file with a self-signed certificate and its key. The file {@code
   * <name>.crt} has the certificate alone.
   */
  private String selfSigned(String name) throws Exception {
    String command =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN="
            + name
            + " -addext subjectAltName=IP:127.0.0.1,DNS:hub.test -keyout key -out crt";
    Process openssl =
        new ProcessBuilder(command.split(" "))
            .directory(folder.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(openssl.waitFor()).isZero();
    Path certificate = Files.move(folder.resolve("crt"), folder.resolve(name + ".crt"));
    String pem = Files.readString(certificate) + Files.readString(folder.resolve("key"));
    return Files.writeString(folder.resolve(name + ".pem"), pem).toString();
  }
}
