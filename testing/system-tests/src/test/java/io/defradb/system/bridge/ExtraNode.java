package io.defradb.system.bridge;

import io.defradb.client.NodeClient;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.connect.settings.NodeSetting;
import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import io.defradb.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;

/** A node in addition to the shared one, for a test that changes, stops or secures it. */
final class ExtraNode implements AutoCloseable {
  private static final Duration START_WAIT = Duration.ofMinutes(3);

  /** Data and keys of the node. */
  final Path folder;

  private final Servers servers;
  private final LocalNode place;
  private final String[] options;
  private final Map<NodeSetting, String> access;
  private ManagedProcess process;

  private ExtraNode(
      TestCluster testCluster, Map<NodeSetting, String> access, boolean isPeer, String... options)
      throws Exception {
    Path home = Files.createTempDirectory(testCluster.settings.folder(), "extra");
    int port = FreePorts.next();
    servers = new Servers(new ServerSettings(testCluster.settings.home(), home, port, 0, 0));
    place = new LocalNode("node", port, isPeer ? FreePorts.next() : 0);
    folder = home.resolve(place.name());
    this.options = options;
    this.access = access;
  }

  /** Starts a node. {@code access} configures the test's client; the node's address is added. */
  static ExtraNode start(
      TestCluster testCluster, Map<NodeSetting, String> access, String... options)
      throws Exception {
    var node = new ExtraNode(testCluster, access, false, options);
    node.start();
    return node;
  }

  /** Starts a node that other nodes can reach. */
  static ExtraNode startPeer(TestCluster testCluster, String... options) throws Exception {
    var node = new ExtraNode(testCluster, Map.of(), true, options);
    node.start();
    return node;
  }

  void start() throws Exception {
    process = servers.node(place, place.p2pPort() != 0, options);
    process.start(START_WAIT, client()::isHealthy);
  }

  void stop() {
    process.close();
  }

  void kill() throws Exception {
    process.kill();
  }

  String url() {
    return access.containsKey(NodeSetting.TRUSTED)
        ? "https://localhost:" + place.port()
        : place.url();
  }

  /** Returns the address for other nodes. */
  String peerAddress() {
    return "/ip4/127.0.0.1/tcp/" + place.p2pPort();
  }

  NodeClient client() {
    return client(access);
  }

  /** Returns a client with another identity. */
  NodeClient client(Map<NodeSetting, String> asking) {
    return NodeConnectionConfig.of(setting ->
            setting == NodeSetting.URL ? url() : asking.getOrDefault(setting, setting.initial()))
        .client(InstantSource.system());
  }

  @Override
  public void close() {
    process.close();
  }
}
