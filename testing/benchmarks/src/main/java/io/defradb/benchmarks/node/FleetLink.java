package io.defradb.benchmarks.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * A hub and a device that has joined its fleet, as child processes with a proxy between them. The
 * hub listens by IPv6 only, and the device has only IPv4, so it cannot avoid the proxy.
 */
record FleetLink(NodeProcess hub, CountingRelay relay, NodeProcess device)
    implements AutoCloseable {
  static final String COLLECTION = "Person";

  private static final long LIMIT_SECONDS = 180;
  private static final long POLL_MILLIS = 50;

  /**
   * Starts both nodes, and returns when the device has joined.
   *
   * @param command see {@link NodeCommand}; without {@code --p2paddr}
   * @param flows the value of {@code flows} in the fleet's file, empty = the default
   */
  static FleetLink start(String command, String flows, Path folder, int port) throws IOException {
    var relay = new CountingRelay(new InetSocketAddress("::1", port + 1));
    relay.open();
    NodeProcess hub =
        NodeProcess.start(command + " --p2paddr /ip6/::1/tcp/{p2p}", folder.resolve("hub"), port);
    try (HttpConnection connection = hub.connect()) {
      connection.request("POST", "/fleet/apply", description(relay.port(), flows));
      String token = GraphqlText.member(connection.request("POST", "/fleet/invite", "{}"), "token");
      String joining =
          "env JAVA_TOOL_OPTIONS=-Djava.net.preferIPv4Stack=true %s --p2paddr= --join %s"
              .formatted(command, token);
      return new FleetLink(
          hub, relay, NodeProcess.start(joining, folder.resolve("device"), port + 2));
    } catch (IOException | RuntimeException failure) {
      hub.stop();
      throw failure;
    }
  }

  static String description(int port, String flows) {
    return """
    name: benchmark
    hubs: [{name: hub, address: "127.0.0.1:%d"}]
    schema: "%s"
    """
            .formatted(port, People.sdl(COLLECTION))
        + (flows.isEmpty() ? "" : "flows: " + flows);
  }

  /** Waits until the hub has acknowledged all changes of the device. */
  void awaitAcknowledged() throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    try (HttpConnection connection = device.connect()) {
      String status = "";
      while (!status.contains("\"Lag\":0,") || !status.contains("\"OwedDocuments\":0,")) {
        if (System.nanoTime() - end > 0) {
          throw new IOException("the device is still behind: " + status);
        }
        NodeProcess.pause(POLL_MILLIS);
        status = connection.request("GET", "/p2p/status", "");
      }
    }
  }

  /** Throws unless the hub has that many documents that match a GraphQL filter. */
  void requireAtHub(String filter, long documents) throws IOException {
    try (HttpConnection connection = hub.connect()) {
      String count =
          connection.graphql("{ _count(%s: {filter: %s}) }".formatted(COLLECTION, filter));
      if (!count.contains(":" + documents + "}")) {
        throw new IOException("the hub should have " + documents + " documents: " + count);
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (relay) {
      device.stop();
    } finally {
      hub.stop();
    }
  }
}
