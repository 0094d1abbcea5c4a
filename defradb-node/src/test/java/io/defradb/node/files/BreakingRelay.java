package io.defradb.node.files;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Relays connections to a node, and interrupts the first one whose response contains a text. */
final class BreakingRelay implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final AtomicBoolean hasBroken = new AtomicBoolean();

  /** Runs at the interruption, and returns whether the connection is closed. */
  private final BooleanSupplier interruption;

  /** Creates a relay that closes the connection. */
  BreakingRelay(int nodePort, String trigger) throws IOException {
    this(nodePort, trigger, () -> true);
  }

  /** Returns a relay that holds the response back while an action runs. */
  static BreakingRelay pausing(int nodePort, String trigger, Runnable action) throws IOException {
    return new BreakingRelay(
        nodePort,
        trigger,
        () -> {
          action.run();
          return false;
        });
  }

  private BreakingRelay(int nodePort, String trigger, BooleanSupplier interruption)
      throws IOException {
    this.interruption = interruption;
    start(() -> {
      while (true) {
        Socket client = server.accept();
        var node = new Socket(InetAddress.getLoopbackAddress(), nodePort);
        start(() -> client.getInputStream().transferTo(node.getOutputStream()));
        start(() -> relayResponses(node, client, trigger));
      }
    });
  }

  int port() {
    return server.getLocalPort();
  }

  private void relayResponses(Socket node, Socket client, String trigger) throws IOException {
    try (node;
        client) {
      InputStream in = node.getInputStream();
      var bytes = new byte[1 << 16];
      String seen = "";
      for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
        seen =
            seen.substring(Math.max(0, seen.length() - trigger.length()))
                + new String(bytes, 0, count, StandardCharsets.ISO_8859_1);
        if (seen.contains(trigger)
            && hasBroken.compareAndSet(false, true)
            && interruption.getAsBoolean()) {
          return;
        }
        client.getOutputStream().write(bytes, 0, count);
      }
    }
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private static void start(Transfer transfer) {
    var thread =
        new Thread(() -> {
          try {
            transfer.run();
          } catch (IOException closed) {
            // A closed socket ends its transfer.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
