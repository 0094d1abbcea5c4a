package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A benchmark of the bytes and the speed of the link between a fleet's device and its hub. A proxy
 * counts the TCP payload in both directions, and adds the round trip time. The device creates each
 * backlog while the proxy interrupts the link. It needs IPv6 on loopback.
 *
 * <pre>
 * --node COMMAND      starts a node, see {@link NodeCommand}, without --p2paddr
 * --documents 20000   in each backlog
 * --idle 120          seconds for which the idle link is measured
 * --flows YAML        the flows of the fleet; by default all documents flow both ways
 * --port 19481
 * </pre>
 */
public final class LinkBenchmark {
  private static final int CREATED_AT_ONCE = 500;
  private static final int SINGLES = 20;

  /** The pause after a single change, so that all messages that it causes are counted. */
  private static final long SINGLE_PAUSE_MILLIS = 200;

  /** Longer than the interval at which a device reports news. */
  private static final long SETTLING_MILLIS = 6_000;

  /** The TCP/IP headers of a packet with timestamps, and of its acknowledgement. */
  private static final int HEADER_BYTES = 2 * 52;

  private final FleetLink link;
  private final CountingRelay relay;
  private final int documents;
  private long created;

  /** The rate in documents per second, and the CPU time per document. */
  private record Cost(double rate, double deviceMicros, double hubMicros) {}

  /** The costs of creating and of replicating a backlog, and its bytes per document. */
  private record Backlog(Cost local, Cost replicated, double bytes) {}

  /** Work that is measured. */
  @FunctionalInterface
  private interface Work {
    /** Returns the {@code nanoTime} at which the work began. */
    long run() throws IOException;
  }

  private LinkBenchmark(FleetLink link, int documents) {
    this.link = link;
    this.relay = link.relay();
    this.documents = documents;
  }

  public static void main(String[] arguments) throws IOException {
    String node = "bin/defradb start --rootdir {rootdir} --url 127.0.0.1:{port} --no-mdns";
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--node", node,
                "--documents", "20000",
                "--idle", "120",
                "--flows", "",
                "--port", "19481"));
    Path folder = Files.createTempDirectory("link");
    System.out.println("nodes are in " + folder);
    try (FleetLink link =
        FleetLink.start(
            options.text("--node"), options.text("--flows"), folder, options.integer("--port"))) {
      NodeProcess.pause(SETTLING_MILLIS);
      var benchmark = new LinkBenchmark(link, options.integer("--documents"));
      benchmark.measureBacklogs();
      benchmark.measureSingles();
      benchmark.measureIdle(Duration.ofSeconds(options.integer("--idle")));
    }
  }

  private void measureBacklogs() throws IOException {
    Backlog cold = backlog("after a start", Duration.ZERO);
    backlog("warming up", Duration.ZERO);
    Backlog warm = backlog("warm", Duration.ZERO);
    Backlog distant = backlog("200 ms", Duration.ofMillis(200));
    relay.setRoundTrip(Duration.ZERO);
    double local = warm.local.rate;
    print("backlog relative to local batch creates, warm: %.2f", warm.replicated.rate / local);
    print("the same after a start: %.2f", cold.replicated.rate / local);
    print(
        "backlog over 200 ms relative to loopback: %.2f",
        distant.replicated.rate / warm.replicated.rate);
    print("bytes per new document, in a backlog: %.0f", warm.bytes);
  }

  /** Measures a backlog. Its time and bytes include the handshakes of the new connection. */
  private Backlog backlog(String name, Duration roundTrip) throws IOException {
    relay.interrupt();
    relay.setRoundTrip(roundTrip);
    Cost local = measure(this::createBacklog);
    Cost replicated =
        measure(() -> {
          relay.open();
          link.awaitAcknowledged();
          return relay.lastConnectionNanos();
        });
    link.requireAtHub("{}", created);
    print(
        "%s: created %.0f/s with %.0f us of CPU time each; replicated %.0f/s with %.0f us (device)"
            + " and %.0f us (hub)",
        name,
        local.rate,
        local.deviceMicros,
        replicated.rate,
        replicated.deviceMicros,
        replicated.hubMicros);
    return new Backlog(local, replicated, (double) relay.bytes() / documents);
  }

  private long createBacklog() throws IOException {
    long begin = System.nanoTime();
    try (HttpConnection connection = link.device().connect()) {
      for (long end = created + documents; created < end; ) {
        create(connection, Math.min(CREATED_AT_ONCE, end - created));
      }
    }
    return begin;
  }

  private String create(HttpConnection connection, long count) throws IOException {
    String inputs =
        LongStream.range(created, created + count)
            .mapToObj(People::input)
            .collect(Collectors.joining(","));
    created += count;
    return connection.graphql(
        "mutation { create_%s(input: [%s]) { _docID } }".formatted(FleetLink.COLLECTION, inputs));
  }

  private Cost measure(Work work) throws IOException {
    double deviceMicros = link.device().cpuMicros();
    double hubMicros = link.hub().cpuMicros();
    long begin = work.run();
    return new Cost(
        documents * 1e9 / (System.nanoTime() - begin),
        (link.device().cpuMicros() - deviceMicros) / documents,
        (link.hub().cpuMicros() - hubMicros) / documents);
  }

  private void measureSingles() throws IOException {
    NodeProcess.pause(SETTLING_MILLIS);
    try (HttpConnection connection = link.device().connect()) {
      List<String> docIds = new ArrayList<>();
      double before = relay.bytes();
      for (int i = 0; i < SINGLES; i++) {
        docIds.add(GraphqlText.member(create(connection, 1), "_docID"));
        awaitSingle();
      }
      double between = relay.bytes();
      for (String docId : docIds) {
        connection.graphql(
            "mutation { update_%s(docID: \"%s\", input: {age: 500}) { _docID } }"
                .formatted(FleetLink.COLLECTION, docId));
        awaitSingle();
      }
      link.requireAtHub("{age: {_eq: 500}}", SINGLES);
      print("bytes for a single document: %.0f", (between - before) / SINGLES);
      print("bytes for an update of one field: %.0f", (relay.bytes() - between) / SINGLES);
    }
  }

  private void awaitSingle() throws IOException {
    link.awaitAcknowledged();
    NodeProcess.pause(SINGLE_PAUSE_MILLIS);
  }

  private void measureIdle(Duration period) {
    if (!period.isZero()) {
      NodeProcess.pause(SETTLING_MILLIS);
      long bytes = relay.bytes();
      long reads = relay.reads();
      NodeProcess.pause(period.toMillis());
      double payload = relay.bytes() - bytes;
      double headers = HEADER_BYTES * (relay.reads() - reads);
      double scale = 1e-6 * Duration.ofHours(1).toMillis() / period.toMillis();
      print(
          "idle MB per hour: %.3f, and %.3f with estimated TCP/IP headers",
          payload * scale, (payload + headers) * scale);
    }
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
