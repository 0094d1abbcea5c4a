package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.defradb.client.NodeClient;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.connect.settings.NodeSetting;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.quickstart.server.LocalNode;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections of the source to its node, in a real worker. */
@Tag("long")
class SourceAccessSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String KEY =
      Identity.generate(KeyType.ED25519, new SplittableRandom(7)).privateKey().raw().toHex();
  private static final Duration TOKEN_LIFETIME = Duration.ofSeconds(12);
  private static final String PASSWORD = "changeit";
  private static final String POLICY =
      """
      name: things
      resources:
        thing:
          permissions:
            read:
              expr: owner
            update:
              expr: owner
            delete:
              expr: owner
          relations:
            owner:
              types:
                - actor
      """;

  private static TestCluster testCluster;

  @TempDir Path folder;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"defradb.identity.key.type"})
  @Proves(
      of = DefraSourceConnector.class,
      value = {
        "defradb.url",
        "defradb.tls.ca.file",
        "defradb.identity.key",
        "defradb.identity.key.type"
      })
  void givenANodeThatAsksWhoItIs_whenReadOverTls_thenOnlyTheRightKeyIsLetIn_andTokensAreRenewed()
      throws Exception {
    writeCertificate();
    LocalNode place = OwnNode.place();
    String url = "https://127.0.0.1:" + place.port();
    Map<NodeSetting, String> access =
        Map.of(
            NodeSetting.URL,
            url,
            NodeSetting.TRUSTED,
            folder.resolve("node.crt").toString(),
            NodeSetting.IDENTITY_KEY,
            KEY,
            NodeSetting.IDENTITY_KEY_TYPE,
            "ed25519");
    NodeClient client =
        NodeConnectionConfig.of(setting -> of(access, setting)).client(Clock.systemUTC());
    try (OwnNode node =
        OwnNode.start(
            testCluster,
            place,
            url,
            client,
            "--tls",
            "--pubkeypath",
            folder.resolve("node.crt").toString(),
            "--privkeypath",
            folder.resolve("node.key").toString(),
            "--allow-public-documents",
            "--document-acp-type",
            "local")) {
      String collection = TestCluster.fresh("Guarded");
      String policy =
          node.client
              .call("POST", "/acp/document/policy", POLICY.getBytes(StandardCharsets.UTF_8))
              .path("PolicyID")
              .asText();
      node.client.addSchema(
          "type "
              + collection
              + " @policy(id: \""
              + policy
              + "\", resource: \"thing\") { n: Int }");
      String create = "mutation { create_" + collection + "(input: {n: %s}) { _docID } }";
      node.client.graphql(create.formatted(1), Map.of()); // created with the key itself
      Map<String, String> anyone = new HashMap<>();
      anyone.put("defradb.url", url);
      assertThat(validated(anyone, collection))
          .contains("cannot be used: no response from the node");
      anyone.put("defradb.tls.ca.file", folder.resolve("node.crt").toString());
      assertThat(validated(anyone, collection)).contains("\"error_count\":0");
      Map<String, String> owner = new HashMap<>(anyone);
      owner.put("defradb.identity.key", "no key");
      assertThat(validated(owner, collection)).contains("\"error_count\":1");
      Path secrets = Files.writeString(folder.resolve("secrets.properties"), "key=" + KEY + "\n");
      owner.put("defradb.identity.key", "${file:" + secrets + ":key}");
      owner.put("defradb.identity.key.type", "ed25519");
      owner.put("defradb.identity.token.lifetime.ms", String.valueOf(TOKEN_LIFETIME.toMillis()));
      String mayRead = testCluster.addSource(collection, owner);
      String mayNot = testCluster.addSource(collection, anyone);
      try (Topic all = new Topic(testCluster, mayRead + "." + collection);
          Topic open = new Topic(testCluster, mayNot + "." + collection)) {
        assertThat(all.read(1, PATIENCE)).hasSize(1);
        node.client.graphql(create.formatted(2), Map.of());
        NodeConnectionConfig.of(
                setting -> setting == NodeSetting.IDENTITY_KEY ? "" : of(access, setting))
            .client(Clock.systemUTC())
            .graphql(
                create.formatted(3),
                Map.of()); // created without an owner, so that everyone may read it
        assertThat(all.read(3, PATIENCE))
            .extracting(event -> event.after().path("n").asInt())
            .containsExactly(1, 2, 3);
        assertThat(open.read(1, PATIENCE))
            .extracting(event -> event.after().path("n").asInt())
            .containsExactly(3);
        givenTokensThatExpire_whenTheRunContinues_thenSourceAndSinkHaveFreshOnes(
            collection, owner, access, all);
      }
      for (String page : List.of("/status", "/config")) {
        assertThat(testCluster.connect.call("GET", "/connectors/" + mayRead + page, ""))
            .doesNotContain(KEY);
      }
      assertThat(validated(owner, collection))
          .contains("\"recommended_values\":[\"envelope\",\"document\",\"commit\"]")
          .contains("\"error_count\":0")
          .doesNotContain(KEY);
    }
  }

  /**
   * Documents written by the sink belong to its identity, and the source reads them only with that
   * identity.
   */
  private void givenTokensThatExpire_whenTheRunContinues_thenSourceAndSinkHaveFreshOnes(
      String collection, Map<String, String> owner, Map<NodeSetting, String> access, Topic events)
      throws Exception {
    try (Topic records = Topic.create(testCluster, TestCluster.fresh("owned"), 1)) {
      Map<String, String> sink = new HashMap<>(owner);
      sink.put("primary.key.fields", "n");
      testCluster.addSink(records.name(), collection, sink);
      records.write("{\"n\":4}", "{}");
      records.flush();
      assertThat(events.read(4, PATIENCE)).hasSize(4);
      var begun = new AtomicReference<>(Instant.now());
      NodeClient late =
          NodeConnectionConfig.of(setting ->
                  setting == NodeSetting.TOKEN_LIFETIME
                      ? String.valueOf(TOKEN_LIFETIME.toMillis())
                      : of(access, setting))
              .client(begun::get); // the tokens expire, including those with which the connectors
      // started
      await()
          .atMost(PATIENCE)
          .until(() -> {
            begun.set(Instant.now());
            return late.exchange("GET", "/api/v0/collections", null).status() == 200;
          });
      await()
          .atMost(PATIENCE)
          .until(() -> late.exchange("GET", "/api/v0/collections", null).status() == 403);
      records.write("{\"n\":5}", "{}");
      records.flush();
      assertThat(events.read(5, PATIENCE))
          .extracting(event -> event.after().path("n").asInt())
          .containsExactly(1, 2, 3, 4, 5);
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "defradb.identity.token.lifetime.ms")
  @Proves(of = DefraSourceConnector.class, value = "defradb.identity.token.lifetime.ms")
  void givenHowLongTokensLive_whenTheNodeIsQueried_thenThoseItGetsDo() throws Exception {
    List<Long> lifetimes = new CopyOnWriteArrayList<>();
    HttpServer httpServer =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    httpServer.createContext(
        "/api/v0/changes", // the request for the node's identity has no token
        call -> {
          String token = call.getRequestHeaders().getFirst("Authorization");
          JsonNode claims =
              new ObjectMapper().readTree(Base64.getUrlDecoder().decode(token.split("\\.")[1]));
          lifetimes.add(claims.path("exp").asLong() - claims.path("iat").asLong());
          call.sendResponseHeaders(404, -1);
          call.close();
        });
    httpServer.start();
    try {
      Map<String, String> access =
          Map.of(
              "defradb.url",
              "http://127.0.0.1:" + httpServer.getAddress().getPort(),
              "defradb.identity.key",
              KEY,
              "defradb.identity.key.type",
              "ed25519",
              "defradb.identity.token.lifetime.ms",
              String.valueOf(TOKEN_LIFETIME.toMillis()));
      assertThatThrownBy(() -> testCluster.addSource("Any", access))
          .hasMessageContaining("not a DefraDB node");
      assertThat(lifetimes).containsOnly(TOKEN_LIFETIME.toSeconds());
      lifetimes.clear();
      assertThatThrownBy(() -> testCluster.addSink("any", "Any", access))
          .hasMessageContaining("not a DefraDB node");
      assertThat(lifetimes).containsOnly(TOKEN_LIFETIME.toSeconds());
    } finally {
      httpServer.stop(0);
    }
  }

  private static String of(Map<NodeSetting, String> access, NodeSetting setting) {
    return access.getOrDefault(setting, setting.initial());
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "defradb.request.timeout.ms")
  @Proves(
      of = DefraSourceConnector.class,
      value = {
        "defradb.request.timeout.ms",
        "errors.max.retries",
        "retriable.restart.connector.wait.ms"
      })
  void givenANodeThatHangsOrIsGone_whenARequestFails_thenItIsQueriedAgainAsOftenAsIsSet()
      throws Exception {
    String collection = TestCluster.fresh("Hung");
    try (OwnNode node = OwnNode.start(testCluster);
        Topic records = Topic.create(testCluster, TestCluster.fresh("records"), 1);
        WorkerBeans beans = WorkerBeans.of("ConnectDistributed")) {
      node.client.addSchema("type " + collection + " { n: Int } type Sunk { id: String }");
      node.client.graphql(
          "mutation { create_" + collection + "(input: {n: 1}) { _docID } }", Map.of());
      records.write("{\"id\":\"a\"}", "{}");
      records.flush();
      String sink = addSink(node, records, "2000");
      String patientSink = addSink(node, records, "600000");
      String source = addSource(node, collection, "2000");
      String patient = addSource(node, collection, "600000");
      try (Topic events = new Topic(testCluster, source + "." + collection)) {
        assertThat(events.read(1, PATIENCE)).hasSize(1);
        awaitConnected(beans, source);
        awaitConnected(beans, patient);
        awaitBatches(beans, sink, 1);
        awaitBatches(beans, patientSink, 1);
        long before = disconnects(beans, source);
        long beforeOfPatient = disconnects(beans, patient);
        node.freeze();
        try {
          records.write("{\"id\":\"b\"}", "{}");
          records.flush();
          await().atMost(PATIENCE).until(() -> disconnects(beans, source) > before);
          assertThat(disconnects(beans, patient)).isEqualTo(beforeOfPatient);
          await().atMost(PATIENCE).until(() -> ofSink(beans, sink, "Retries") > 0);
          assertThat(ofSink(beans, patientSink, "Retries")).isZero();
        } finally {
          node.thaw();
        }
        awaitBatches(beans, sink, 2);
        awaitBatches(beans, patientSink, 2);
        node.client.graphql(
            "mutation { create_" + collection + "(input: {n: 2}) { _docID } }", Map.of());
        assertThat(events.read(2, PATIENCE)).hasSize(2);
      }
      String withoutRetries =
          testCluster.addSource(
              collection,
              Map.of(
                  "defradb.url", node.url,
                  "errors.max.retries", "30", // with the default pauses, four minutes
                  "retriable.restart.connector.wait.ms", "10"));
      try (Topic events = new Topic(testCluster, withoutRetries + "." + collection)) {
        assertThat(events.read(2, PATIENCE)).hasSize(2);
      }
      node.stop();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThatThrownBy(() -> testCluster.connect.isRunning(withoutRetries))
                  .hasMessageContaining("after 31 attempts"));
      assertThat(testCluster.connect.isRunning(source)).isTrue();
    }
  }

  private static String addSource(OwnNode node, String collection, String timeoutMillis)
      throws Exception {
    return testCluster.addSource(
        collection, Map.of("defradb.url", node.url, "defradb.request.timeout.ms", timeoutMillis));
  }

  private static String addSink(OwnNode node, Topic records, String timeoutMillis)
      throws Exception {
    return testCluster.addSink(
        records.name(),
        "Sunk",
        Map.of("defradb.url", node.url, "defradb.request.timeout.ms", timeoutMillis));
  }

  private static void awaitBatches(WorkerBeans beans, String sink, long count) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions() // the bean does not exist before its task
        .until(() -> ofSink(beans, sink, "Batches") == count);
  }

  private static long ofSink(WorkerBeans beans, String sink, String what) throws Exception {
    String bean = "io.defradb:type=connector-metrics,context=sink,server=" + sink + ",task=0";
    return (long) beans.attribute(bean, "TotalNumberOf" + what);
  }

  private static void awaitConnected(WorkerBeans beans, String source) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions() // the bean does not exist before its task
        .until(() -> beans.attribute(bean(source), "Connected").equals(true));
  }

  private static long disconnects(WorkerBeans beans, String source) throws Exception {
    return (long) beans.attribute(bean(source), "NumberOfDisconnects");
  }

  private static String bean(String source) {
    return "io.defradb:type=connector-metrics,context=streaming,server=" + source + ",task=0";
  }

  private static String validated(Map<String, String> settings, String collection)
      throws Exception {
    Map<String, String> all = new HashMap<>(settings);
    all.put("connector.class", "io.defradb.connect.source.DefraSourceConnector");
    all.put("name", "v");
    all.put("tasks.max", "1");
    all.put("topic.prefix", "p");
    all.put("collection.include.list", collection);
    return testCluster.connect.call(
        "PUT",
        "/connector-plugins/io.defradb.connect.source.DefraSourceConnector/config/validate",
        new ObjectMapper().writeValueAsString(all));
  }

  /** Writes a self-signed certificate and its key as PEM files. */
  private void writeCertificate() throws Exception {
    Path store = folder.resolve("node.p12");
    int status =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                "node",
                "-keyalg",
                "EC",
                "-dname",
                "CN=node",
                "-ext",
                "SAN=ip:127.0.0.1",
                "-keystore",
                store.toString(),
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("keytool.log").toFile())
            .start()
            .waitFor();
    assertThat(status).isZero();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, PASSWORD.toCharArray());
    }
    write("node.crt", "CERTIFICATE", keys.getCertificate("node").getEncoded());
    write("node.key", "PRIVATE KEY", keys.getKey("node", PASSWORD.toCharArray()).getEncoded());
  }

  private void write(String file, String kind, byte[] bytes) throws Exception {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    Files.writeString(
        folder.resolve(file),
        "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
  }
}
