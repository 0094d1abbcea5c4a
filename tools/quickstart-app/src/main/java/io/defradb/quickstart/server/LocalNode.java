package io.defradb.quickstart.server;

/**
 * The name and loopback ports of a DefraDB node that the quickstart or a system test runs as a
 * local process.
 *
 * @param name of its folder and its log file
 * @param port of its HTTP API
 * @param p2pPort port for other nodes, 0 = not connected to a network
 */
public record LocalNode(String name, int port, int p2pPort) {

  public String address() {
    return "127.0.0.1:" + port;
  }

  public String url() {
    return "http://" + address();
  }
}
