package io.defradb.quickstart;

import io.defradb.quickstart.server.ConnectApi;
import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.QuickstartException;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts, restarts and stops the quickstart's whole pipeline: DefraDB nodes, a Kafka broker, and a
 * Connect worker with the sink and source connectors. If there are several nodes, the sink writes
 * to the first edge, every edge replicates to the hub, and the source reads the hub. The edges
 * learn of each other only from the hub, so without it each is isolated.
 */
final class QuickstartPipeline implements AutoCloseable {
  private static final Duration CONNECTOR_WAIT = Duration.ofSeconds(120);

  private final ServerSettings settings;
  private final Sample sample;
  private final Terminal terminal;
  private final Servers servers;
  private final List<BridgeNode> nodes;
  private final Map<String, String> sourceSettings;
  private final ConnectApi connectApi;
  private @Nullable ManagedProcess broker;
  private @Nullable ManagedProcess worker;

  /** Creates the bridge. {@code sourceSettings} override those of the source connector's file. */
  QuickstartPipeline(
      ServerSettings settings,
      Sample sample,
      Terminal terminal,
      Map<String, String> sourceSettings) {
    this.sample = sample;
    this.sourceSettings = Map.copyOf(sourceSettings);
    this.settings = settings;
    this.terminal = terminal;
    // With so few records, optimizing the code of broker and worker would only delay their start.
    this.servers = new Servers(settings, List.of("-XX:TieredStopAtLevel=1"));
    this.nodes = settings.nodes().stream().map(node -> new BridgeNode(node, servers)).toList();
    this.connectApi = new ConnectApi(settings.connectUrl());
  }

  /** Returns the node to which the sink writes. */
  NodeApi entry() {
    return nodes.getFirst().api();
  }

  /** Returns the node that the source reads. */
  NodeApi exit() {
    return lastNode().api();
  }

  /** Returns all nodes; the others replicate to the last one. */
  List<BridgeNode> nodes() {
    return nodes;
  }

  private BridgeNode lastNode() {
    return nodes.getLast();
  }

  FleetOperator fleetOperator() {
    return new FleetOperator(settings, sample, terminal);
  }

  void start() throws InterruptedException {
    if (settings.isFleet()) {
      startFleet();
    } else {
      startNodes();
    }
    startBroker();
    startWorker();
    startConnectors();
  }

  /** Creates the fleet at the first hub, and lets the second hub and the edges join it. */
  private void startFleet() throws InterruptedException {
    FleetOperator operator = fleetOperator();
    Set<BridgeNode> members = new LinkedHashSet<>(nodes.subList(settings.edges(), nodes.size()));
    members.addAll(nodes);
    for (BridgeNode node : members) {
      boolean isResumed = Files.exists(settings.folder().resolve(node.place().name()));
      if (isResumed) {
        start(node, true);
      } else if (node.place().equals(settings.hubNodes().getFirst())) {
        start(node, true);
        operator.create();
      } else {
        start(node, true, "--join", operator.invite(node.place()));
      }
    }
  }

  private void startNodes() throws InterruptedException {
    for (BridgeNode node : nodes) {
      start(node, settings.hasPeers());
    }
    for (BridgeNode node : nodes) {
      node.api().addSchema(settings.home().resolve("config/airports.graphql"));
    }
    replicate();
  }

  private void replicate() throws InterruptedException {
    for (BridgeNode edge : nodes.subList(0, settings.edges())) {
      edge.api().replicateTo(exit());
      if (settings.edges() > 1) {
        exit().replicateTo(edge.api());
      }
    }
  }

  /** Kills and restarts the worker; its connectors resume automatically. */
  void restartWorker() throws InterruptedException {
    started(worker).kill();
    startWorker();
    awaitConnectors();
  }

  /**
   * Kills and restarts the node to which the sink writes. It must still have what it acknowledged.
   */
  void restartEntry() throws InterruptedException {
    nodes.getFirst().kill();
    start(nodes.getFirst(), settings.hasPeers());
  }

  /**
   * Kills and restarts the node that the source reads. {@code isConnected}: whether other nodes can
   * reach it afterwards.
   */
  void restartExit(boolean isConnected) throws InterruptedException {
    lastNode().kill();
    start(lastNode(), isConnected);
  }

  /** Adds a field to the airports on every node. */
  void addField(String name, String kind) throws InterruptedException {
    for (BridgeNode node : nodes) {
      node.api().addField(name, kind);
    }
  }

  /** Throws if a server has ended. */
  void requireAlive() {
    List<ManagedProcess> servers = new ArrayList<>(List.of(started(broker), started(worker)));
    nodes.forEach(node -> servers.add(node.started()));
    for (ManagedProcess server : servers) {
      if (!server.isAlive()) {
        throw new QuickstartException("A server has ended: see " + server.log());
      }
    }
  }

  private void start(BridgeNode node, boolean isConnected, String... options)
      throws InterruptedException {
    long began = System.nanoTime();
    node.start(isConnected, options);
    boolean isDisconnected = settings.hasPeers() && !isConnected;
    reportStarted(
        node.place().name() + (isDisconnected ? ", cut off" : ""), node.place().url(), began);
  }

  private void startBroker() throws InterruptedException {
    long began = System.nanoTime();
    servers.formatBroker();
    broker = servers.broker();
    servers.startBroker(broker);
    reportStarted("Kafka broker", settings.kafkaAddress(), began);
  }

  private void startWorker() throws InterruptedException {
    long began = System.nanoTime();
    worker = servers.worker();
    servers.startWorker(worker, connectApi);
    reportStarted("Connect worker", settings.connectUrl(), began);
  }

  private void startConnectors() throws InterruptedException {
    Path files = settings.home().resolve("config/connect");
    for (String sink : sample.sinks()) {
      connectApi.put(files.resolve(sink + ".json"), Map.of("defradb.url", settings.entry().url()));
    }
    Map<String, String> source = new HashMap<>(sourceSettings);
    // The demo prints its events, so they have no schemas and no tombstones.
    source.putIfAbsent("value.converter.schemas.enable", "false");
    source.putIfAbsent("tombstones.on.delete", "false");
    source.put(
        "defradb.url", String.join(",", settings.hubNodes().stream().map(LocalNode::url).toList()));
    connectApi.put(files.resolve(sample.source() + ".json"), source);
    awaitConnectors();
  }

  private void awaitConnectors() throws InterruptedException {
    long began = System.nanoTime();
    long end = began + CONNECTOR_WAIT.toNanos();
    for (String connector : sample.connectors()) {
      while (!connectApi.isRunning(connector)) {
        if (System.nanoTime() > end) {
          throw new QuickstartException(
              "The connectors are not running after "
                  + CONNECTOR_WAIT.toSeconds()
                  + " s: see connect.log in "
                  + settings.folder());
        }
        Thread.sleep(100);
      }
    }
    reportStarted("connectors", String.join(", ", sample.connectors()), began);
  }

  private void reportStarted(String server, String address, long began) {
    terminal.line("  %-16s %-40s up in %.1f s", server, address, (System.nanoTime() - began) / 1e9);
  }

  private static ManagedProcess started(@Nullable ManagedProcess process) {
    if (process == null) {
      throw new QuickstartException("The servers are not started");
    }
    return process;
  }

  /** Kills all servers, which takes less time than to stop them. */
  void kill() throws InterruptedException {
    started(worker).kill();
    started(broker).kill();
    for (BridgeNode node : nodes) {
      node.kill();
    }
  }

  /** Closes the worker first, then broker and nodes, so that nothing waits for a closed server. */
  @Override
  public void close() {
    for (ManagedProcess process : new ManagedProcess[] {worker, broker}) {
      if (process != null) {
        process.close();
      }
    }
    nodes.forEach(BridgeNode::close);
  }
}
