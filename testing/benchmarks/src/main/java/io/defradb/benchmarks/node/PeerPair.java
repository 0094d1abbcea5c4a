package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Starts two connected database nodes with empty stores for a replication benchmark: one takes the
 * writes, and the other receives them. Both run the command of one target, and the receiver
 * connects to the writer.
 */
final class PeerPair implements AutoCloseable {
  private static final int PORTS_BEFORE = 4;

  private final NodeProcess writer;
  private final NodeProcess receiver;

  private PeerPair(NodeProcess writer, NodeProcess receiver) {
    this.writer = writer;
    this.receiver = receiver;
  }

  /**
   * Starts both nodes. Stops the target's own node first, and deletes the stores of earlier pairs.
   */
  static PeerPair start(Target target) throws IOException {
    target.stop();
    int port = target.settings().port() + PORTS_BEFORE + (target.isFirst() ? 0 : PORTS_BEFORE);
    return start(
        target.command(), target.emptyFolder("writer"), target.emptyFolder("receiver"), port);
  }

  /** Starts both nodes on four consecutive ports. */
  static PeerPair start(String command, Path writerFolder, Path receiverFolder, int port)
      throws IOException {
    NodeProcess writer = NodeProcess.start(command, writerFolder, port);
    try {
      String dialing = command + " --peers " + address(writer);
      return new PeerPair(writer, NodeProcess.start(dialing, receiverFolder, port + 2));
    } catch (IOException failure) {
      writer.stop();
      throw failure;
    }
  }

  private static String address(NodeProcess node) throws IOException {
    try (HttpConnection connection = node.connect()) {
      String info = connection.request("GET", "/p2p/info", "");
      String address = info.substring(info.indexOf("/ip4/"));
      address = address.substring(0, address.indexOf('"'));
      return address.contains("/p2p/")
          ? address
          : address + "/p2p/" + GraphqlText.member(info, "ID");
    }
  }

  NodeProcess writer() {
    return writer;
  }

  NodeProcess receiver() {
    return receiver;
  }

  /** Returns the CPU time of both nodes. */
  long cpuMicros() throws IOException {
    return writer.cpuMicros() + receiver.cpuMicros();
  }

  /** Creates a collection on both nodes. */
  void define(String collection) throws IOException {
    define(collection, People.sdl(collection));
  }

  void define(String collection, String sdl) throws IOException {
    Target.define(writer, collection, sdl);
    Target.define(receiver, collection, sdl);
  }

  /** Configures the writer to replicate the collection to the receiver. */
  void replicate(String collection) throws IOException {
    changeReplicator("POST", collection);
  }

  /** Ends the replication of the collection. */
  void stopReplicating(String collection) throws IOException {
    changeReplicator("DELETE", collection);
  }

  private void changeReplicator(String method, String collection) throws IOException {
    String info;
    try (HttpConnection connection = receiver.connect()) {
      info = connection.request("GET", "/p2p/info", "");
    }
    try (HttpConnection connection = writer.connect()) {
      connection.request(
          method,
          "/p2p/replicators",
          "{\"Info\":" + info + ",\"Collections\":[\"" + collection + "\"]}");
    }
  }

  /** Subscribes the receiver to the collection. */
  void follow(String collection) throws IOException {
    try (HttpConnection connection = receiver.connect()) {
      connection.request("POST", "/p2p/collections", "[\"" + collection + "\"]");
    }
  }

  @Override
  public void close() throws IOException {
    try {
      receiver.stop();
    } finally {
      writer.stop();
    }
  }
}
