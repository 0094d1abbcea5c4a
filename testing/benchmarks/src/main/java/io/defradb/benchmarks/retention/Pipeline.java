package io.defradb.benchmarks.retention;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.quickstart.LakeServer;
import io.defradb.quickstart.server.ConnectApi;
import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Runs two edges that replicate to a hub, whose source connector feeds the lake. */
final class Pipeline implements AutoCloseable {
  static final String CONNECTOR = "lake";
  private static final Duration STANDSTILL_MAX = Duration.ofMinutes(3);

  final DefraClient edge;

  /** The edge without a retention policy. */
  final DefraClient otherEdge;

  final DefraClient hub;
  private final ServerSettings settings;
  private final LakeServer lake;
  private final Deque<ManagedProcess> processes = new ConcurrentLinkedDeque<>();
  private final List<ManagedProcess> nodes = new ArrayList<>();

  Pipeline(ServerSettings settings) {
    this.settings = settings;
    this.edge = new DefraClient(ClientSettings.anonymous(settings.entry().url()));
    this.otherEdge = new DefraClient(ClientSettings.anonymous(settings.nodes().get(1).url()));
    this.hub = new DefraClient(ClientSettings.anonymous(settings.exit().url()));
    this.lake = new LakeServer(settings);
  }

  /** Starts the servers with collections of readings. They end with this process. */
  void start(List<String> collections) throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "pipeline-end"));
    // The optimizing compilers of broker and worker would take CPU time from the nodes.
    var servers = new Servers(settings, List.of("-XX:TieredStopAtLevel=1"));
    servers.requireFreePorts();
    for (LocalNode node : settings.nodes()) {
      ManagedProcess process = own(servers.node(node, true, "--no-mdns", "--log-level", "error"));
      nodes.add(process);
      servers.startNode(process, node);
    }
    for (String collection : collections) {
      String type = "type " + collection + " { sensor: String time: DateTime value: Float }";
      for (DefraClient node : List.of(edge, otherEdge, hub)) {
        node.addSchema(type);
      }
    }
    for (DefraClient node : List.of(edge, otherEdge)) {
      send(node, "POST", "/p2p/replicators", "{\"Info\":" + hubInfo() + "}");
    }
    servers.formatBroker();
    servers.startBroker(own(servers.broker()));
    var connect = new ConnectApi(settings.connectUrl());
    servers.startWorker(own(servers.worker()), connect);
    connect.put(
        CONNECTOR,
        Map.of(
            "connector.class",
            "io.defradb.connect.source.DefraSourceConnector",
            "defradb.url",
            settings.exit().url(),
            "topic.prefix",
            "defradb",
            "event.granularity",
            "commit",
            "value.converter",
            "org.apache.kafka.connect.json.JsonConverter",
            "value.converter.schemas.enable",
            "true",
            "producer.override.compression.type",
            "lz4",
            "topic.creation.default.partitions",
            "1",
            "topic.creation.default.replication.factor",
            "1"));
    lake.start();
    long begin = System.nanoTime();
    while (!connect.isRunning(CONNECTOR)
        || hub.call("GET", "/changes/consumers", null).findValue("seq") == null) {
      pause(begin, "the connector does not read the hub");
    }
  }

  private ManagedProcess own(ManagedProcess process) {
    processes.push(process);
    return process;
  }

  /** Returns the CPU time that the nodes have used together. */
  Duration nodesCpuTime() {
    return nodes.stream().map(ManagedProcess::cpuTime).reduce(Duration.ZERO, Duration::plus);
  }

  String hubInfo() throws InterruptedException {
    return hub.call("GET", "/p2p/info", null).toString();
  }

  static JsonNode send(DefraClient node, String method, String path, String body)
      throws InterruptedException {
    return node.call(method, path, body.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits a moment, and throws if the wait since {@code beginNanos} is too long. */
  static void pause(long beginNanos, String reason) throws InterruptedException {
    if (System.nanoTime() - beginNanos > STANDSTILL_MAX.toNanos()) {
      throw new IllegalStateException("no progress: " + reason);
    }
    Thread.sleep(100);
  }

  /** Returns the number of different readings in the lake, once it is complete or stands still. */
  long awaitLake(String collection, long expected) throws InterruptedException {
    long count = 0;
    long changed = System.nanoTime();
    while (count < expected && System.nanoTime() - changed < STANDSTILL_MAX.toNanos()) {
      Thread.sleep(5_000);
      lake.requireAlive();
      List<String> rows =
          lake.query(
              "sql",
              "--dir",
              lake.folder().toString(),
              "SELECT count(DISTINCT \"time\") FROM " + collection + "_changes");
      if (rows.size() > 1 && Long.parseLong(rows.get(1)) > count) {
        count = Long.parseLong(rows.get(1));
        changed = System.nanoTime();
      }
    }
    return count;
  }

  @Override
  public void close() {
    lake.close();
    processes.forEach(ManagedProcess::close);
  }
}
