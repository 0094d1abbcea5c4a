package io.defradb.quickstart.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The folders and ports of the DefraDB nodes, Kafka broker and Connect worker that the quickstart
 * runs on the loopback interface.
 *
 * @param home the checkout or the unpacked distribution, which contains {@code bin}, {@code config}
 *     and the built plugins
 * @param folder data and logs of nodes, broker and worker
 * @param edges number of nodes that replicate to the hub, 0 = a single node without peers
 * @param nodePort port of the first node; each following node has the next one
 * @param p2pPort port of the first node; each following node has the next one
 * @param fleetHubs number of hubs of the fleet, 1 or 2; 0 = the nodes form no fleet
 */
public record ServerSettings(
    Path home,
    Path folder,
    int edges,
    int nodePort,
    int kafkaPort,
    int connectPort,
    int p2pPort,
    int fleetHubs) {

  /** Creates the settings of nodes outside a fleet. */
  public ServerSettings(
      Path home,
      Path folder,
      int edges,
      int nodePort,
      int kafkaPort,
      int connectPort,
      int p2pPort) {
    this(home, folder, edges, nodePort, kafkaPort, connectPort, p2pPort, 0);
  }

  /** Creates the settings of a single node. */
  public ServerSettings(Path home, Path folder, int nodePort, int kafkaPort, int connectPort) {
    this(home, folder, 0, nodePort, kafkaPort, connectPort, 0);
  }

  public boolean isFleet() {
    return fleetHubs > 0;
  }

  public boolean hasPeers() {
    return edges > 0;
  }

  /** Returns all nodes. The sink writes to the first one, the source reads the last one. */
  public List<LocalNode> nodes() {
    if (!hasPeers()) {
      return List.of(new LocalNode("node", nodePort, 0));
    }
    List<LocalNode> nodes = new ArrayList<>();
    for (int edge = 0; edge < edges; edge++) {
      String name = edges == 1 ? "edge" : "edge-" + (edge + 1);
      nodes.add(new LocalNode(name, nodePort + edge, p2pPort + edge));
    }
    for (String hub : fleetHubs > 1 ? List.of("hub", "hub-b") : List.of("hub")) {
      nodes.add(new LocalNode(hub, nodePort + nodes.size(), p2pPort + nodes.size()));
    }
    return nodes;
  }

  /** Returns the nodes that the source may read. */
  public List<LocalNode> hubNodes() {
    return nodes().subList(edges, nodes().size());
  }

  /** Returns the node to which the sink writes. */
  public LocalNode entry() {
    return nodes().getFirst();
  }

  /** Returns the node that the source reads. */
  public LocalNode exit() {
    return nodes().getLast();
  }

  public String nodeUrl() {
    return entry().url();
  }

  public String kafkaAddress() {
    return "127.0.0.1:" + kafkaPort;
  }

  /** Returns the port of the controller, which is next to the broker's. */
  public int controllerPort() {
    return kafkaPort + 1;
  }

  public String connectUrl() {
    return "http://127.0.0.1:" + connectPort;
  }
}
