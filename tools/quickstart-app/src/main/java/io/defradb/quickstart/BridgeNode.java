package io.defradb.quickstart;

import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.QuickstartException;
import io.defradb.quickstart.server.Servers;
import org.jspecify.annotations.Nullable;

/**
 * Starts, kills and restarts one DefraDB node of the quickstart as a child process, and provides a
 * client of the node's HTTP API.
 */
final class BridgeNode implements AutoCloseable {
  private final LocalNode place;
  private final Servers servers;
  private final NodeApi api;
  private @Nullable ManagedProcess process;

  BridgeNode(LocalNode place, Servers servers) {
    this.place = place;
    this.servers = servers;
    this.api = new NodeApi(place.url());
  }

  LocalNode place() {
    return place;
  }

  NodeApi api() {
    return api;
  }

  /**
   * Starts the node.
   *
   * @param isConnected whether other nodes can reach it
   * @param options further flags of {@code defradb start}
   */
  void start(boolean isConnected, String... options) throws InterruptedException {
    ManagedProcess started = servers.node(place, isConnected, options);
    process = started;
    servers.startNode(started, place);
  }

  /** Kills the process like a crash. What it acknowledged must be there after a restart. */
  void kill() throws InterruptedException {
    started().kill();
  }

  ManagedProcess started() {
    ManagedProcess started = process;
    if (started == null) {
      throw new QuickstartException("The " + place.name() + " is not started");
    }
    return started;
  }

  @Override
  public void close() {
    ManagedProcess running = process;
    if (running != null) {
      running.close();
    }
  }
}
