package io.defradb.benchmarks.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A local TCP proxy with which a benchmark counts the bytes that two nodes exchange and simulates
 * network outages. It forwards connections to a port of this machine, counts both directions, and
 * can interrupt them: clients then connect, and get no response before {@link #open}.
 */
final class CountingRelay implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int DELAYED_MAX = 4096;
  private static final long RECONNECTION_MINUTES_MAX = 2;

  private final ServerSocket server;
  private final InetSocketAddress target;
  private final List<Socket> sockets = new ArrayList<>();
  private boolean isOpen;
  private long bytes;
  private long reads;
  private long begin;
  private long lastConnection;
  private volatile long delayNanos;

  /** Data on its way. No data marks the end. */
  private record Delayed(byte[] data, long dueNanos) {}

  /** Listens on any free port. */
  CountingRelay(InetSocketAddress target) throws IOException {
    this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    this.target = target;
    start(this::accept);
  }

  int port() {
    return server.getLocalPort();
  }

  /** Forwards connections from now on. */
  synchronized void open() {
    isOpen = true;
    notifyAll();
  }

  /** Closes all connections, and forwards no new ones. */
  synchronized void interrupt() throws IOException {
    isOpen = false;
    begin = 0;
    bytes = 0;
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  /** Returns the number of bytes since the last interruption. */
  synchronized long bytes() {
    return bytes;
  }

  /** Returns the number of reads from sockets. On a quiet link, each read is one packet. */
  synchronized long reads() {
    return reads;
  }

  /** Returns the {@code nanoTime} at which the newest connection was forwarded. */
  synchronized long lastConnectionNanos() {
    return lastConnection;
  }

  /** Delays each direction by half of a round trip time. */
  void setRoundTrip(Duration roundTrip) {
    delayNanos = roundTrip.toNanos() / 2;
  }

  /** Waits for the first connection after an interruption and returns its {@code nanoTime}. */
  synchronized long awaitConnection() throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(RECONNECTION_MINUTES_MAX);
    while (begin == 0) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        throw new IOException("the peer did not connect again");
      }
      wait(left);
    }
    return begin;
  }

  private void accept() throws IOException, InterruptedException {
    while (true) {
      connect(server.accept());
    }
  }

  private synchronized void connect(Socket client) throws IOException, InterruptedException {
    while (!isOpen) {
      wait();
    }
    Socket node = new Socket(target.getAddress(), target.getPort());
    client.setTcpNoDelay(true);
    node.setTcpNoDelay(true);
    sockets.addAll(List.of(client, node));
    start(() -> forward(client, node));
    start(() -> forward(node, client));
    lastConnection = System.nanoTime();
    begin = begin == 0 ? lastConnection : begin;
    notifyAll();
  }

  private synchronized void count(int more) {
    bytes += more;
    reads++;
  }

  private void forward(Socket from, Socket to) throws IOException, InterruptedException {
    BlockingQueue<Delayed> queue = new ArrayBlockingQueue<>(DELAYED_MAX);
    start(() -> write(queue, from, to));
    try {
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        count(count);
        queue.put(new Delayed(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
      }
    } finally {
      queue.put(new Delayed(new byte[0], 0));
    }
  }

  private static void write(BlockingQueue<Delayed> queue, Socket from, Socket to)
      throws IOException, InterruptedException {
    try (from;
        to;
        OutputStream out = to.getOutputStream()) {
      for (Delayed next = queue.take(); next.data.length > 0; next = queue.take()) {
        TimeUnit.NANOSECONDS.sleep(next.dueNanos - System.nanoTime());
        out.write(next.data);
      }
    }
  }

  /** An action that ends when a socket is closed. */
  @FunctionalInterface
  private interface Loop {
    void run() throws IOException, InterruptedException;
  }

  private static void start(Loop loop) {
    var thread =
        new Thread(
            () -> {
              try {
                loop.run();
              } catch (IOException closed) {
                // the connection or the relay has ended
              } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
              }
            },
            "relay");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
