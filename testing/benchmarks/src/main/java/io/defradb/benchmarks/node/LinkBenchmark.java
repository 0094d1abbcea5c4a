package io.defradb.benchmarks.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A benchmark of the bytes and the speed of a replicator from a device to a hub. A proxy between
 * the nodes counts the TCP payload in both directions, and adds the round trip time. It needs IPv6
 * on loopback.
 *
 * <pre>
 * --node COMMAND      starts a node, see {@link NodeCommand}, without --p2paddr
 * --documents 20000   in each backlog
 * --port 19481
 * </pre>
 */
public final class LinkBenchmark {
  private static final int CREATED_AT_ONCE = 500;
  private static final int SINGLES = 20;
  private static final long LIMIT_SECONDS = 120;

  private final NodeProcess device;
  private final NodeProcess hub;
  private final CountingRelay relay;
  private final String target;
  private final int documents;

  /** The costs of a backlog. The rate is in documents per second, the rest is per document. */
  private record Run(double rate, double bytes, double deviceMicros, double hubMicros) {}

  private LinkBenchmark(NodeProcess device, NodeProcess hub, CountingRelay relay, int documents)
      throws IOException {
    this.device = device;
    this.hub = hub;
    this.relay = relay;
    this.documents = documents;
    try (HttpConnection connection = hub.connect()) {
      String id = GraphqlText.member(connection.request("GET", "/p2p/info", ""), "ID");
      target = "{\"ID\":\"%s\",\"Addrs\":[\"/ip4/127.0.0.1/tcp/%d\"]}".formatted(id, relay.port());
    }
  }

  public static void main(String[] arguments) throws IOException {
    String node =
        "bin/defradb start --rootdir {rootdir} --url 127.0.0.1:{port} --no-mdns"
            + " --sign-whole-commits";
    CommandOptions options =
        CommandOptions.parse(
            arguments, Map.of("--node", node, "--documents", "20000", "--port", "19481"));
    Path folder = Files.createTempDirectory("link");
    System.out.println("nodes are in " + folder);
    String command = options.text("--node");
    int port = options.integer("--port");
    // The hub listens by IPv6 only, and the device has only IPv4, so it cannot avoid the proxy.
    NodeProcess hub =
        NodeProcess.start(command + " --p2paddr /ip6/::1/tcp/{p2p}", folder.resolve("hub"), port);
    try (var relay = new CountingRelay(new InetSocketAddress("::1", port + 1))) {
      relay.open();
      String withoutIpv6 = "env JAVA_TOOL_OPTIONS=-Djava.net.preferIPv4Stack=true " + command;
      NodeProcess device =
          NodeProcess.start(withoutIpv6 + " --p2paddr=", folder.resolve("device"), port + 2);
      try {
        new LinkBenchmark(device, hub, relay, options.integer("--documents")).run();
      } finally {
        device.stop();
      }
    } finally {
      hub.stop();
    }
  }

  private void run() throws IOException {
    create("Cold");
    create("Warming");
    create("Distant");
    Run local = create("Warm");
    Run cold = replicate("Cold");
    replicate("Warming");
    Run warm = replicate("Warm");
    relay.setRoundTrip(Duration.ofMillis(200));
    Run distant = replicate("Distant");
    relay.setRoundTrip(Duration.ZERO);
    print("bytes per new document, in a backlog: %.0f", warm.bytes);
    measureSingles();
    print(
        "idle MB per hour, with TCP/IP headers, on a simulated clock: %.3f",
        IdleLink.bytesPerHour() / 1e6);
    print("backlog relative to local batch creates, warm: %.2f", warm.rate / local.rate);
    print("backlog relative to local batch creates, after a start: %.2f", cold.rate / local.rate);
    print("backlog over 200 ms relative to loopback: %.2f", distant.rate / warm.rate);
    print("local batch creates", local);
    print("after a start", cold);
    print("warm", warm);
    print("200 ms", distant);
  }

  private Run create(String collection) throws IOException {
    Target.define(device, collection, People.sdl(collection));
    Target.define(hub, collection, People.sdl(collection));
    return measure(
        connection -> {
          for (int first = 0; first < documents; first += CREATED_AT_ONCE) {
            String inputs =
                LongStream.range(first, Math.min(documents, first + CREATED_AT_ONCE))
                    .mapToObj(People::input)
                    .collect(Collectors.joining(","));
            connection.graphql(
                "mutation { create_%s(input: [%s]) { _docID } }".formatted(collection, inputs));
          }
        });
  }

  private Run replicate(String collection) throws IOException {
    Run run =
        measure(
            connection -> {
              connection.request(
                  "POST",
                  "/p2p/replicators",
                  "{\"Info\":%s,\"Collections\":[\"%s\"]}".formatted(target, collection));
              awaitAcknowledged(connection);
            });
    try (HttpConnection connection = hub.connect()) {
      String count = connection.graphql("{ _count(%s: {}) }".formatted(collection));
      if (!count.contains(":" + documents + "}")) {
        throw new IOException("the hub lacks documents: " + count);
      }
    }
    return run;
  }

  private static void awaitAcknowledged(HttpConnection connection) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    String status = "";
    while (!status.contains("\"Lag\":0,") || !status.contains("\"OwedDocuments\":0,")) {
      if (System.nanoTime() - end > 0) {
        throw new IOException("the replicator is still behind: " + status);
      }
      NodeProcess.pause(25);
      status = connection.request("GET", "/p2p/status", "");
    }
  }

  /** Requests to the device. */
  @FunctionalInterface
  private interface Work {
    void run(HttpConnection connection) throws IOException;
  }

  private Run measure(Work work) throws IOException {
    try (HttpConnection connection = device.connect()) {
      double bytes = relay.bytes();
      double deviceMicros = device.cpuMicros();
      double hubMicros = hub.cpuMicros();
      long begin = System.nanoTime();
      work.run(connection);
      return new Run(
          documents * 1e9 / (System.nanoTime() - begin),
          (relay.bytes() - bytes) / documents,
          (device.cpuMicros() - deviceMicros) / documents,
          (hub.cpuMicros() - hubMicros) / documents);
    }
  }

  private void measureSingles() throws IOException {
    try (HttpConnection connection = device.connect()) {
      long created = 0;
      long updated = 0;
      for (int i = 0; i < SINGLES; i++) {
        long before = relay.bytes();
        String response =
            connection.graphql(
                "mutation { create_Warm(input: %s) { _docID } }"
                    .formatted(People.input((long) documents + i)));
        awaitAcknowledged(connection);
        long between = relay.bytes();
        connection.graphql(
            "mutation { update_Warm(docID: \"%s\", input: {age: 500}) { _docID } }"
                .formatted(GraphqlText.member(response, "_docID")));
        awaitAcknowledged(connection);
        created += between - before;
        updated += relay.bytes() - between;
      }
      print("bytes for a single document: %.0f", (double) created / SINGLES);
      print("bytes for an update of one field: %.0f", (double) updated / SINGLES);
    }
  }

  private static void print(String name, Run run) {
    System.out.printf(
        Locale.ROOT,
        "%s: %.0f documents/s, CPU time per document %.0f us (device) and %.0f us (hub)%n",
        name,
        run.rate,
        run.deviceMicros,
        run.hubMicros);
  }

  private static void print(String format, double value) {
    System.out.printf(Locale.ROOT, format + "%n", value);
  }
}
