package io.defradb.benchmarks.node;

import java.io.BufferedWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A benchmark of how fast two nodes synchronize after a network outage, during which one of them
 * changed a few of their many shared documents. Prints the time from the connection until both
 * nodes have equal digests, and the bytes that they have exchanged, with all handshakes.
 *
 * <pre>
 * --node COMMAND        starts a node, see {@link NodeCommand}
 * --documents 1000000
 * --changed 1
 * --rounds 5            how often the connection is interrupted
 * --port 19381
 * </pre>
 */
public final class ExchangeBenchmark {
  private static final String COLLECTION = "Person";
  private static final int IMPORTED_AT_ONCE = 25_000;
  private static final long LIMIT_SECONDS = 120;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final Set<String> OWN_FILES =
      Set.of("peer-key", "node-identity-key", "config.yaml");

  private final String command;
  private final Path folder;
  private final int port;

  private ExchangeBenchmark(String command, Path folder, int port) {
    this.command = command.replaceAll(" --p2paddr[ =]\\S+", "");
    this.folder = folder;
    this.port = port;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--node",
                CommandOptions.BUILT_NODE,
                "--documents",
                "1000000",
                "--changed",
                "1",
                "--rounds",
                "5",
                "--port",
                "19381"));
    Path folder = Files.createTempDirectory("exchange");
    System.out.println("nodes are in " + folder);
    new ExchangeBenchmark(options.text("--node"), folder, options.integer("--port"))
        .run(
            options.integer("--documents"),
            options.integer("--changed"),
            options.integer("--rounds"));
  }

  /**
   * Starts the node that listens, by IPv6 only. Nodes learn each other's addresses, and would
   * otherwise connect past the relay.
   */
  private NodeProcess startWriter() throws IOException {
    return NodeProcess.start(
        command + " --p2paddr /ip6/::1/tcp/{p2p}", folder.resolve("writer"), port);
  }

  /** Starts the node that dials. It does not listen and has no IPv6, so it needs the relay. */
  private NodeProcess startReader(String peer) throws IOException {
    String words = "env JAVA_TOOL_OPTIONS=-Djava.net.preferIPv4Stack=true " + command;
    return NodeProcess.start(
        words + " --p2paddr= --peers " + peer, folder.resolve("reader"), port + 2);
  }

  private void run(int documents, int changed, int rounds)
      throws IOException, InterruptedException {
    NodeProcess first = startWriter();
    try {
      fill(first, documents);
      try (HttpConnection connection = first.connect()) {
        connection.request("POST", "/p2p/collections", "[\"" + COLLECTION + "\"]");
      }
      long begin = System.nanoTime();
      digest(first);
      print("first digest: %.0f ms%n", millisSince(begin));
    } finally {
      first.stop();
    }
    copy(folder.resolve("writer"), folder.resolve("reader"));
    NodeProcess writer = startWriter();
    try (var relay = new CountingRelay(new InetSocketAddress("::1", port + 1))) {
      NodeProcess reader = startReader(address(writer, relay));
      try {
        long begin = System.nanoTime();
        digest(reader);
        print("digest after a start: %.0f ms%n", millisSince(begin));
        for (int round = 0; round < rounds; round++) {
          relay.interrupt();
          change(writer, changed, round);
          measure(writer, reader, relay, changed);
        }
      } finally {
        reader.stop();
      }
    } finally {
      writer.stop();
    }
  }

  private static String address(NodeProcess node, CountingRelay relay) throws IOException {
    try (HttpConnection connection = node.connect()) {
      String id = GraphqlText.member(connection.request("GET", "/p2p/info", ""), "ID");
      return "/ip4/127.0.0.1/tcp/" + relay.port() + "/p2p/" + id;
    }
  }

  /** Copies the store of a node, which gets new keys to identify it. */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        if (!OWN_FILES.contains(String.valueOf(file.getFileName()))) {
          Files.copy(file, to.resolve(from.relativize(file)));
        }
      }
    }
  }

  private void fill(NodeProcess node, int documents) throws IOException {
    Target.define(node, COLLECTION, People.sdl(COLLECTION));
    long begin = System.nanoTime();
    Path file = folder.resolve("people.json");
    for (int first = 0; first < documents; first += IMPORTED_AT_ONCE) {
      write(file, first, Math.min(documents, first + IMPORTED_AT_ONCE));
      try (HttpConnection connection = node.connect()) {
        connection.request("POST", "/backup/import", "{\"filepath\":\"" + file + "\"}");
      }
    }
    Files.deleteIfExists(file);
    print("%,d documents imported: %.0f ms%n", documents, millisSince(begin));
  }

  private static void write(Path file, int from, int to) throws IOException {
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      out.write("{\"" + COLLECTION + "\":[");
      for (int i = from; i < to; i++) {
        out.write(i == from ? "" : ",");
        out.write(People.json(i));
      }
      out.write("]}");
    }
  }

  private static String digest(NodeProcess node) throws IOException {
    try (HttpConnection connection = node.connect()) {
      return digest(connection);
    }
  }

  private static String digest(HttpConnection connection) throws IOException {
    return connection.request("GET", "/p2p/digest?collections=" + COLLECTION, "");
  }

  private static void change(NodeProcess writer, int documents, int round) throws IOException {
    try (HttpConnection connection = writer.connect()) {
      for (String docId : Target.docIds(writer, COLLECTION, documents)) {
        connection.graphql(
            "mutation { update_Person(docID: \"%s\", input: {age: %d}) { _docID } }"
                .formatted(docId, 1_000 + round));
      }
    }
  }

  /** Lets the nodes connect again, and waits until they have the same documents. */
  private static void measure(
      NodeProcess writer, NodeProcess reader, CountingRelay relay, int changed)
      throws IOException, InterruptedException {
    String expected = digest(writer);
    try (HttpConnection connection = reader.connect()) {
      if (digest(connection).equals(expected)) {
        throw new IOException("the nodes do not differ");
      }
      relay.open();
      long begin = relay.awaitConnection();
      long cpu = writer.cpuMicros() + reader.cpuMicros();
      while (!digest(connection).equals(expected)) {
        if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) {
          throw new IOException("the nodes still differ after " + LIMIT_SECONDS + " s");
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      print(
          "%,d changed, equal after %.0f ms, %,d bytes and %d ms of CPU time%n",
          changed,
          millisSince(begin),
          relay.bytes(),
          (writer.cpuMicros() + reader.cpuMicros() - cpu) / 1_000);
    }
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  private static void print(String format, Object... values) {
    System.out.printf(Locale.ROOT, format, values);
  }
}
