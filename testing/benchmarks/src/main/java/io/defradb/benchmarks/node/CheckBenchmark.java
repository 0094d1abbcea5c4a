package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A benchmark of the bytes that {@code fleet check} sends for equal documents in a filtered flow.
 * It checks once while the device stores all documents, and once after it has evicted them. A proxy
 * counts the TCP payload in both directions. It needs IPv6 on loopback.
 *
 * <pre>
 * --node COMMAND       starts a node, see {@link NodeCommand}, without --p2paddr
 * --documents 1000000
 * --direction up       of the flow
 * --port 19481
 * </pre>
 */
public final class CheckBenchmark {
  private static final int CREATED_AT_ONCE = 500;
  private static final int BACKLOG_MAX = 20_000;
  private static final int CHECK_MILLIS_MAX = 1_800_000;
  private static final long POLL_MILLIS = 10_000;
  private static final int POLLS_MAX = 360;

  private CheckBenchmark() {}

  public static void main(String[] arguments) throws IOException {
    String node =
        "bin/defradb start --rootdir {rootdir} --url 127.0.0.1:{port} --no-mdns --no-signing";
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--node", node, "--documents", "1000000", "--direction", "up", "--port", "19481"));
    String flows =
        "[{collection: %s, direction: %s, filter: 'age = 1'}]"
            .formatted(FleetLink.COLLECTION, options.text("--direction"));
    Path folder = Files.createTempDirectory("check");
    System.out.println("nodes are in " + folder);

    try (FleetLink link =
        FleetLink.start(options.text("--node"), flows, folder, options.integer("--port"))) {
      create(link, options.integer("--documents"));
      check(link, "stored");
      evict(link, flows);
      check(link, "evicted");
    }
  }

  private static void create(FleetLink link, int documents) throws IOException {
    for (long start = 0; start < documents; start += BACKLOG_MAX) {
      long end = Math.min(documents, start + BACKLOG_MAX);
      try (HttpConnection connection = link.device().connect()) {
        for (long first = start; first < end; first += CREATED_AT_ONCE) {
          String inputs =
              LongStream.range(first, Math.min(end, first + CREATED_AT_ONCE))
                  .mapToObj(number -> "{name: \"" + number + "\", age: 1}")
                  .collect(Collectors.joining(","));
          connection.graphql(
              "mutation { create_%s(input: [%s]) { age } }"
                  .formatted(FleetLink.COLLECTION, inputs));
        }
      }
      link.awaitAcknowledged();
    }
  }

  private static void evict(FleetLink link, String flows) throws IOException {
    String retention =
        "\nretention: [{collection: %s, evictAfter: 1s}]".formatted(FleetLink.COLLECTION);
    try (HttpConnection connection = link.hub().connect()) {
      connection.request(
          "POST", "/fleet/apply", FleetLink.description(link.relay().port(), flows + retention));
    }
    for (int i = 0; i < POLLS_MAX; i++) {
      NodeProcess.pause(POLL_MILLIS);
      try (HttpConnection connection = link.device().connect()) {
        if (connection
            .graphql("{ %s(limit: 1) { age } }".formatted(FleetLink.COLLECTION))
            .contains("[]")) {
          NodeProcess.pause(POLL_MILLIS); // markers expire after the evictions
          return;
        }
      }
    }
    throw new IOException("the device has not evicted its documents");
  }

  private static void check(FleetLink link, String name) throws IOException {
    long bytes = link.relay().bytes();
    long begin = System.nanoTime();
    try (HttpConnection connection = link.hub().connect()) {
      connection.waitAtMost(CHECK_MILLIS_MAX);
      String result = connection.request("POST", "/fleet/check", "{}");
      System.out.println(
          String.format(
              Locale.ROOT,
              "%s: %d bytes in %.0f s: %s",
              name,
              link.relay().bytes() - bytes,
              (System.nanoTime() - begin) / 1e9,
              result));
    }
  }
}
