package io.defradb.benchmarks.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures one hub with many devices: the time until all have applied a new description, and the
 * hub's memory per device. The hub is a child process with its default heap. The devices are whole
 * nodes with stores in memory, which run in this process and connect over loopback.
 */
public final class FleetBenchmark {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final int POLL_MILLIS = 250;
  private static final int SITES = 50;
  private static final String YAML =
      """
      name: benchmark
      schema: |
        type Reading { site: String, device: Int%s }
      flows:
        - collection: Reading
          direction: both
          filter: site = ${label.site}
      """;

  private final NodeProcess hub;
  private final HttpConnection api;
  private final List<DefraNode> devices = new ArrayList<>();

  private FleetBenchmark(NodeProcess hub, HttpConnection api) {
    this.hub = hub;
    this.api = api;
  }

  public static void main(String[] arguments) throws Exception {
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of("--node", CommandOptions.BUILT_NODE, "--devices", "500", "--port", "19281"));
    Path folder = Files.createTempDirectory("fleet");
    NodeProcess hub =
        NodeProcess.start(options.text("--node"), folder.resolve("hub"), options.integer("--port"));
    System.out.println("hub " + hub.pid() + ", its log is in " + folder);
    int exitCode = 1;
    try (HttpConnection api = hub.connect()) {
      new FleetBenchmark(hub, api).run(options.integer("--devices"));
      exitCode = 0;
    } catch (IOException | RuntimeException failure) {
      failure.printStackTrace();
    } finally {
      hub.stop();
      System.exit(exitCode);
    }
  }

  private void run(int count) throws IOException, InterruptedException {
    api.request("POST", "/fleet/apply", YAML.formatted(""));
    join(1);
    awaitDescription(1);
    double heapOfOne = liveHeapMegabytes();
    long start = System.nanoTime();
    join(count - 1);
    awaitDescription(1);
    print("joining, one after the other", secondsSince(start), "s");

    start = System.nanoTime();
    for (int i = 0; i < count; i++) {
      try (var device = new HttpConnection(devices.get(i).httpAddress().getPort())) {
        device.graphql(
            "mutation { create_Reading(input: {site: \"s%d\", device: %d}) { _docID } }"
                .formatted(i % SITES, i));
      }
    }
    await(() ->
        JSON.readTree(api.graphql("{ _count(Reading: {}) }")).at("/data/_count").asInt() == count);
    print("a document of each device, until the hub has all", secondsSince(start), "s");

    start = System.nanoTime();
    long cpu = hub.cpuMicros();
    api.request("POST", "/fleet/apply", YAML.formatted(", unit: String"));
    awaitDescription(2);
    print("a new description, until all have reported it", secondsSince(start), "s");
    print("the hub's CPU time for that", (hub.cpuMicros() - cpu) / 1e6, "s");
    double heap = liveHeapMegabytes();
    print("the hub's live heap", heap, "MB");
    print("the hub's live heap per device", (heap - heapOfOne) * 1024 / (count - 1), "KB");
    print("the hub's peak resident memory", hub.statusMegabytes("VmHWM"), "MB");
  }

  private void join(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      String request = "{\"labels\":{\"site\":\"s" + devices.size() % SITES + "\"}}";
      String token =
          JSON.readTree(api.request("POST", "/fleet/invite", request)).get("token").asText();
      devices.add(DefraNode.builder().development().join(token).start());
    }
  }

  /** Waits until the hub shows all devices as connected, without problems, with a description. */
  private void awaitDescription(long number) throws InterruptedException, IOException {
    await(() -> {
      int count = 0;
      for (JsonNode member :
          JSON.readTree(api.request("GET", "/fleet/status", "")).get("members")) {
        if (member.get("state").asText().equals("ok")
            && member.at("/report/description").asLong() == number) {
          count++;
        }
      }
      return count == devices.size() + 1;
    });
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private static void await(Condition condition) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new IOException("the fleet has not reached the state within " + LIMIT);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /** Returns the size of the hub's reachable objects, as {@code jcmd} counts them. */
  private double liveHeapMegabytes() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(jcmd, Long.toString(hub.pid()), "GC.class_histogram").start();
    try (var lines = process.inputReader()) {
      String total =
          lines
              .lines()
              .filter(line -> line.startsWith("Total"))
              .findFirst()
              .orElseThrow(() -> new IOException("jcmd cannot attach to the hub"));
      return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)) / (double) (1 << 20);
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void print(String name, double value, String unit) {
    System.out.printf(Locale.ROOT, "%-50s %8.1f %s%n", name, value, unit);
  }
}
