package io.defradb.mqtt;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards connections to a broker, and can drop what a client sends. */
final class LossyLink implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicLong dropped = new AtomicLong();
  private volatile boolean isDropping;

  LossyLink(int brokerPort) throws IOException {
    start(() -> {
      while (true) {
        Socket client = listener.accept();
        var broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
        sockets.addAll(List.of(client, broker));
        start(() -> copy(client, broker, true));
        start(() -> copy(broker, client, false));
      }
    });
  }

  private static void start(Callable<?> task) {
    var thread = new Thread(new FutureTask<>(task));
    thread.setDaemon(true);
    thread.start();
  }

  private boolean copy(Socket from, Socket to, boolean isOfClient) throws IOException {
    try (from;
        to) {
      byte[] bytes = new byte[1 << 16];
      for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
        if (isOfClient && isDropping) {
          dropped.addAndGet(count);
        } else {
          to.getOutputStream().write(bytes, 0, count);
        }
      }
      return true;
    }
  }

  String url() {
    return "mqtt://127.0.0.1:" + listener.getLocalPort();
  }

  void dropAcknowledgements() {
    isDropping = true;
  }

  long droppedBytes() {
    return dropped.get();
  }

  /** Breaks the connections. Later connections lose nothing. */
  void reset() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    isDropping = false;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    reset();
  }
}
