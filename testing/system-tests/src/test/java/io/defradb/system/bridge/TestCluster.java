package io.defradb.system.bridge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeClient;
import io.defradb.quickstart.server.ConnectApi;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The servers that all tests of this package share. They start with the first test and stop when
 * the JVM ends.
 */
final class TestCluster {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static TestCluster instance;

  final ServerSettings settings;
  final ConnectApi connect;
  final DefraClient node;
  private final Servers servers;
  private ManagedProcess nodeProcess;
  private ManagedProcess brokerProcess;
  private ManagedProcess workerProcess;

  private TestCluster(ServerSettings settings) {
    this.settings = settings;
    // The second compiler costs more than it saves in a process that runs for minutes. A killed
    // process leaves native libraries behind, which are deleted with the folder.
    this.servers =
        new Servers(
            settings, List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + settings.folder()));
    this.connect = new ConnectApi(settings.connectUrl());
    this.node = new DefraClient(ClientSettings.anonymous(settings.nodeUrl()));
  }

  /**
   * Returns the servers. Deletes the connectors of earlier test classes, because the worker would
   * run and restart them, too.
   */
  static synchronized TestCluster open() throws Exception {
    if (instance != null) {
      instance.deleteConnectors();
    } else {
      Path folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "cluster");
      Path home = Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();
      int node = FreePorts.next();
      int broker = FreePorts.consecutive(2); // its controller listens on the next port
      int worker = FreePorts.next();
      TestCluster testCluster =
          new TestCluster(new ServerSettings(home, folder, node, broker, worker));
      Runtime.getRuntime().addShutdownHook(new Thread(testCluster::stop));
      testCluster.startNode();
      testCluster.servers.formatBroker();
      testCluster.startBroker();
      testCluster.startWorker();
      instance = testCluster;
    }
    return instance;
  }

  private void deleteConnectors() throws IOException {
    for (JsonNode name : new ObjectMapper().readTree(connect.call("GET", "/connectors", ""))) {
      connect.call("DELETE", "/connectors/" + name.asText(), "");
    }
  }

  /** Returns a name that no other test uses, for a collection, a topic or a connector. */
  static String fresh(String prefix) {
    return prefix + NAMES.incrementAndGet();
  }

  void startNode() throws Exception {
    nodeProcess = servers.node("--development");
    servers.startNode(nodeProcess);
  }

  void startBroker() throws Exception {
    brokerProcess = servers.broker();
    servers.startBroker(brokerProcess);
  }

  void startWorker() throws Exception {
    workerProcess = servers.worker();
    servers.startWorker(workerProcess, connect);
  }

  void killNode() throws Exception {
    nodeProcess.kill();
  }

  void killBroker() throws Exception {
    brokerProcess.kill();
  }

  void killWorker() throws Exception {
    workerProcess.kill();
  }

  /**
   * Creates a sink from {@code topic} to {@code collection} with short retries. {@code more}
   * overrides its settings.
   */
  String addSink(String topic, String collection, Map<String, String> more) throws Exception {
    String name = fresh("sink");
    Map<String, String> config = new HashMap<>(sinkSettings(topic, collection));
    config.putAll(more);
    connect.put(name, config);
    return name;
  }

  Map<String, String> sinkSettings(String topic, String collection) {
    return Map.of(
        "connector.class", "io.defradb.connect.sink.DefraSinkConnector",
        "tasks.max", "1",
        "topics", topic,
        "defradb.url", settings.nodeUrl(),
        "collection.name.format", collection,
        "delete.enabled", "true",
        "primary.key.fields", "id",
        "flush.retry.delay.ms", "100",
        "flush.max.retries", "1000",
        "consumer.override.auto.offset.reset", "earliest");
  }

  /**
   * Creates a source for {@code collection} with the topic {@code <name>.<collection>}. {@code
   * more} overrides its settings.
   */
  String addSource(String collection, Map<String, String> more) throws Exception {
    String name = fresh("source");
    Map<String, String> config =
        new HashMap<>(
            Map.of(
                "connector.class", "io.defradb.connect.source.DefraSourceConnector",
                "tasks.max", "1",
                "topic.prefix", name,
                "collection.include.list", collection,
                "tombstones.on.delete", "false",
                "exactly.once.support", "required",
                "topic.creation.default.partitions", "1",
                "topic.creation.default.replication.factor", "1"));
    if (!more.containsKey("defradb.groups")) {
      config.put("defradb.url", settings.nodeUrl());
    }
    config.putAll(more);
    connect.put(name, config);
    return name;
  }

  /** Changes some settings of a running connector. */
  void changeConnector(String name, Map<String, String> changed) throws Exception {
    Map<String, String> config = new HashMap<>();
    new ObjectMapper()
        .readTree(connect.call("GET", "/connectors/" + name + "/config", ""))
        .properties()
        .forEach(setting -> config.put(setting.getKey(), setting.getValue().asText()));
    config.putAll(changed);
    connect.put(name, config);
  }

  /** Returns the given fields of a collection's documents. */
  JsonNode documents(String collection, String fields) throws InterruptedException {
    return documents(node, collection, fields);
  }

  static JsonNode documents(NodeClient node, String collection, String fields)
      throws InterruptedException {
    return node.graphql("{ " + collection + " { " + fields + " } }", Map.of()).path(collection);
  }

  /** Kills the servers, because nothing uses their data afterwards. */
  private void stop() {
    for (ManagedProcess process :
        new ManagedProcess[] {workerProcess, brokerProcess, nodeProcess}) {
      if (process != null) {
        try {
          process.kill();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }
}
