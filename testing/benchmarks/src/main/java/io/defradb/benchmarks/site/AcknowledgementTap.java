package io.defradb.benchmarks.site;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Passes the packets between a subscriber and the site's broker, and notes each acknowledged
 * reading.
 */
final class AcknowledgementTap implements AutoCloseable {

  private static final int PUBLISH = 3;
  private static final int PUBACK = 4;
  private static final int SUBACK = 9;

  final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
  final CompletableFuture<Boolean> subscribed = new CompletableFuture<>();

  private final ServerSocket listener =
      new ServerSocket(Site.MQTT_PORT, 8, InetAddress.getByName(Site.SENSORS));
  private final ExecutorService threads = Executors.newCachedThreadPool();

  AcknowledgementTap() throws IOException {
    threads.execute(this::accept);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket subscriber = listener.accept();
        threads.execute(() -> connect(subscriber));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void connect(Socket subscriber) {
    Map<Integer, Integer> readings = new ConcurrentHashMap<>();
    try (subscriber;
        var broker = new Socket(Site.GATEWAY, Site.MQTT_PORT)) {
      threads.execute(() -> copy(broker, subscriber, readings));
      copy(subscriber, broker, readings);
    } catch (IOException refused) {
      // The subscriber sees a closed connection, and tries again.
    }
  }

  /** Copies packets until a side closes. {@code readings} has the numbers by packet ID. */
  private void copy(Socket from, Socket to, Map<Integer, Integer> readings) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      var in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
      var out = new BufferedOutputStream(to.getOutputStream());
      for (int type = in.read(); type >= 0; type = in.read()) {
        out.write(type);
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
          digit = in.readUnsignedByte();
          length |= (digit & 0x7f) << shift;
          out.write(digit);
        }
        byte[] body = new byte[length];
        in.readFully(body);
        note(type >> 4, ByteBuffer.wrap(body), readings);
        out.write(body);
        if (in.available() == 0) {
          out.flush();
        }
      }
    } catch (IOException ended) {
      // A side was killed.
    }
  }

  private void note(int type, ByteBuffer body, Map<Integer, Integer> readings) {
    if (type == PUBLISH) {
      readings.put((int) body.getChar(2 + body.getChar(0)), Sensors.number(body.array()));
    } else if (type == PUBACK) {
      Optional.ofNullable(readings.remove((int) body.getChar(0))).ifPresent(acknowledged::add);
    } else if (type == SUBACK) {
      subscribed.complete(true);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdown();
  }
}
