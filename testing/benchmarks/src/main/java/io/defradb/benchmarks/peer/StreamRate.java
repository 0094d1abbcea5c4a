package io.defradb.benchmarks.peer;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A benchmark of the throughput of one libp2p stream on loopback, over TCP, WebSocket and QUIC. The
 * unit is megabytes (2^20 bytes) per second. TCP and WebSocket use Noise and yamux. TCP is also
 * measured with js-libp2p on either side.
 *
 * <p>Sender and receiver are separate processes. They transfer 256 MB in each round, in blocks of
 * 65,536 zero bytes; the best of {@value #ROUNDS} rounds counts, of which the first ones are
 * warm-up. Command: {@code java -cp
 * 'testing/benchmarks/target/benchmarks.jar:testing/benchmarks/target/lib/*'
 * io.defradb.benchmarks.peer.StreamRate [tcp|ws|quic|FOLDER ...]}. Without arguments all three
 * transports are measured. A folder that contains js-libp2p in its {@code node_modules}, like
 * {@code libraries/libp2p/target/js-peer} after the tests, adds the measurements with it.
 */
public final class StreamRate {
  private static final String PROTOCOL = "/rate/1.0.0";
  private static final String TCP = "/ip4/127.0.0.1/tcp/0";
  private static final Map<String, String> TRANSPORTS =
      new TreeMap<>(Map.of("tcp", TCP, "ws", TCP + "/ws", "quic", "/ip4/127.0.0.1/udp/0/quic-v1"));
  private static final int MEGABYTES = 256;
  private static final int ROUNDS = 6;
  private static final Bytes CHUNK = Bytes.wrap(new byte[1 << 16]);
  private static final Bytes ALL_RECEIVED = Bytes.wrap(new byte[1]);

  private StreamRate() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    switch (arguments.length == 0 ? "" : arguments[0]) {
      case "receive" -> receive(arguments[1]);
      case "send" -> send(PeerAddresses.parse(arguments[1]));
      default -> measure(arguments.length == 0 ? TRANSPORTS.keySet() : List.of(arguments));
    }
  }

  private static void measure(Collection<String> wanted) throws IOException, InterruptedException {
    for (String name : wanted) {
      String address = TRANSPORTS.get(name);
      if (address != null) {
        print(name, java(), java(), address);
      } else {
        List<String> js = js(Path.of(name));
        print("js-libp2p to Java, tcp", js, java(), TCP);
        print("Java to js-libp2p, tcp", java(), js, TCP);
        print("js-libp2p to js-libp2p, tcp", js, js, TCP);
      }
    }
  }

  private static void print(String name, List<String> sender, List<String> receiver, String address)
      throws IOException, InterruptedException {
    double best = Collections.max(measure(sender, receiver, address));
    System.out.printf(Locale.ROOT, "%s: %.0f MiB/s%n", name, best);
  }

  private static List<String> java() {
    return List.of(
        ProcessHandle.current().info().command().orElse("java"),
        "-Xmx256m",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        System.getProperty("java.class.path"),
        StreamRate.class.getName());
  }

  private static List<String> js(Path folder) throws IOException {
    Path script = folder.resolve("stream-rate.mjs").toAbsolutePath();
    try (InputStream content = StreamRate.class.getResourceAsStream("/js/stream-rate.mjs")) {
      Files.copy(content, script, StandardCopyOption.REPLACE_EXISTING);
    }
    return List.of("node", script.toString());
  }

  private static List<Double> measure(List<String> sender, List<String> receiver, String address)
      throws IOException, InterruptedException {
    Process receiving = start(receiver, "receive", address);
    try (BufferedReader output = receiving.inputReader()) {
      Process sending =
          start(
              sender,
              "send",
              output.readLine(),
              Integer.toString(MEGABYTES),
              Integer.toString(ROUNDS));
      List<Double> rates = sending.inputReader().lines().map(Double::valueOf).toList();
      sending.waitFor();
      return rates;
    } finally {
      receiving.destroy();
      receiving.waitFor();
    }
  }

  private static Process start(List<String> command, String... arguments) throws IOException {
    List<String> line = new ArrayList<>(command);
    line.addAll(List.of(arguments));
    return new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  // One of the two processes.

  private static void receive(String address) throws IOException {
    try (MeasuredHost measured = new MeasuredHost()) {
      NetworkHost host = measured.host();
      host.handle(List.of(PROTOCOL), stream -> stream.read(new Sink(stream)));
      System.out.println(measured.listen(address));
      while (System.in.read() >= 0) {
        // until the parent process has ended
      }
    }
  }

  private static void send(PeerAddresses target) {
    try (MeasuredHost measured = new MeasuredHost()) {
      measured.host().connect(target).toCompletableFuture().join();
      for (int i = 0; i < ROUNDS; i++) {
        Stream stream =
            measured.host().open(target.id(), List.of(PROTOCOL)).toCompletableFuture().join();
        var done = new CompletableFuture<Void>();
        long begin = System.nanoTime();
        stream.read(new Answer(done));
        write(stream, MEGABYTES * 16);
        done.join();
        System.out.println(MEGABYTES / ((System.nanoTime() - begin) / 1e9));
      }
    }
  }

  private static void write(Stream stream, int chunks) {
    if (chunks == 0) {
      stream.closeWrite();
    } else {
      stream.write(CHUNK).thenRun(() -> write(stream, chunks - 1));
    }
  }

  /** Discards the received bytes and reports the end of the stream. */
  private record Sink(Stream stream) implements StreamReader {
    @Override
    public void data(Bytes bytes) {}

    @Override
    public void end() {
      stream.write(ALL_RECEIVED);
      stream.closeWrite();
    }

    @Override
    public void failed(DefraException failure) {}
  }

  private record Answer(CompletableFuture<Void> done) implements StreamReader {
    @Override
    public void data(Bytes bytes) {}

    @Override
    public void end() {
      done.complete(null);
    }

    @Override
    public void failed(DefraException failure) {
      done.completeExceptionally(failure);
    }
  }
}
