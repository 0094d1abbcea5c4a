package io.defradb.benchmarks.node;

import io.defradb.embedded.EmbeddedDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the CPU time of a hub, which is a process of its own, as devices and foreign documents
 * grow. {@link ReplayDevice}s send the readings. Embedded databases join and are checked.
 */
@Command(
    name = "hub-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures what a reading, a join and a check cost a hub.")
public final class HubBenchmark implements Callable<Integer> {
  private static final String HUB = "{name: %s, address: \"127.0.0.1:%d\", group: %s}";
  private static final String FLEET =
      """
      name: scale
      hubs: [%s]
      groups: {%s}
      schema: '%s'
      roles:
        device: {read: [Both, Down], write: [Up, Both]}
        sender: {write: [Up]}
      flows:
        - {collection: Up, direction: up, filter: "site = ${label.site}"}
        - {collection: Both, role: device, direction: both, filter: "site = ${label.site}"}
        - {collection: Down, role: device, direction: down, filter: "site = ${label.site}"}
      """;

  @Option(names = "--node", description = "The command that starts the hub.")
  String command = CommandOptions.BUILT_NODE;

  @Option(
      names = "--documents",
      split = ",",
      description = "The numbers of documents among which devices join.")
  List<Integer> documents = List.of();

  @Option(
      names = "--devices",
      split = ",",
      description = "The numbers of devices that send readings.")
  List<Integer> deviceCounts = List.of();

  @Option(names = "--flows", split = ",", description = "The flows to measure.")
  List<String> flows = List.of("Up", "Both", "Down");

  @Option(
      names = "--rates",
      split = ",",
      description = "Readings per second of all devices together.")
  List<Integer> rates = List.of(100);

  @Option(
      names = "--seconds",
      description = "The length of each load. A further load warms the hub up.")
  int seconds = 10;

  @Option(
      names = "--groups",
      description = "The number of groups, each with a hub and this load. The first is measured.")
  int groups = 1;

  @Option(names = "--port", description = "The first port; each group takes two.")
  int port = 19_700;

  @Option(
      names = "--dir",
      description = "The hub's folder. A later run continues with its documents.")
  Path folder = Path.of("target", "hub");

  private final List<LoadedHub> hubs = new ArrayList<>();

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new HubBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    try {
      startHubs();
      for (int count : documents) {
        measureJoins(hubs.getFirst(), count);
      }
      for (int count : deviceCounts) {
        measureDevices(count, count == deviceCounts.getFirst());
      }
    } finally {
      for (LoadedHub hub : hubs) {
        hub.close();
      }
    }
    return 0;
  }

  private void startHubs() throws IOException {
    var first = new LoadedHub(NodeProcess.start(command, folder, port), "default");
    hubs.add(first);
    List<String> entries = new ArrayList<>(List.of(HUB.formatted("hub", port + 1, "default")));
    List<String> labels = new ArrayList<>();
    for (int i = 1; i < groups; i++) {
      entries.add(HUB.formatted("hub" + i, port + 2 * i + 1, "g" + i));
      labels.add("g" + i + ": {group: g" + i + "}");
    }
    String fleet =
        FLEET.formatted(String.join(", ", entries), String.join(", ", labels), LoadedHub.SDL);
    first.api.request("POST", "/fleet/apply", fleet);
    for (int i = 1; i < groups; i++) {
      String joining = command + " --join " + first.invite("hub", "hub" + i);
      Path other = folder.resolveSibling(folder.getFileName() + "-" + i);
      hubs.add(new LoadedHub(NodeProcess.start(joining, other, port + 2 * i), "g" + i));
    }
  }

  private static void measureJoins(LoadedHub loaded, int count)
      throws IOException, InterruptedException {
    NodeProcess hub = loaded.process;
    HttpConnection api = loaded.api;
    join(loaded, "device", loaded.newSite()).close();
    for (int stored = Integer.parseInt(api.graphql("{_count(Both:{})}").replaceAll("\\D", ""));
        stored < count;
        stored += 1000) {
      loaded.ingest("Both", "elsewhere", 1000);
      if (stored == 10_000) { // a hub with devices derives its indexes as it grows
        join(loaded, "device", loaded.newSite()).close();
      }
    }
    long[] least = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
    for (int i = 0; i < 6; i++) {
      String site = loaded.newSite();
      long begin = hub.briefWorkMicros();
      join(loaded, "sender", site + "-up").close();
      long first = hub.briefWorkMicros();
      EmbeddedDatabase device = join(loaded, "device", site);
      long second = hub.briefWorkMicros();
      String check = api.request("POST", "/fleet/check", "{\"members\":[\"" + site + "\"]}");
      long[] used = {first - begin, second - first, hub.briefWorkMicros() - second};
      device.close();
      if (!GraphqlText.member(check, "result").equals("equal")) {
        throw new IOException(check);
      }
      Arrays.setAll(least, k -> Math.min(least[k], used[k]));
    }
    System.out.printf(
        Locale.ROOT,
        "%,d documents: join of a sender %.1f ms, join %.1f ms, check %.1f ms%n",
        count,
        least[0] / 1000.0,
        least[1] / 1000.0,
        least[2] / 1000.0);
  }

  private static EmbeddedDatabase join(LoadedHub hub, String role, String site)
      throws IOException, InterruptedException {
    EmbeddedDatabase database = EmbeddedDatabase.builder().open();
    database.sync().join(hub.invite(role, site)).start().awaitSynced(Duration.ofMinutes(5));
    return database;
  }

  private void measureDevices(int count, boolean isCold) throws Exception {
    for (LoadedHub hub : hubs) {
      hub.addDevices(count);
    }
    for (String type : flows) {
      if (isCold) {
        load(type, rates.getFirst());
      }
      for (int rate : rates) {
        System.out.printf(
            Locale.ROOT,
            "%d devices, %s, %d per second: %s%n",
            count,
            type,
            rate,
            load(type, rate));
      }
    }
    NodeProcess.pause(10_000); // the hub flushes and collects its garbage after a load

    NodeProcess hub = hubs.getFirst().process;
    long before = hub.workMicros();
    NodeProcess.pause(10_000);
    System.out.printf(
        Locale.ROOT,
        "%d devices, idle: %d µs per second%n",
        count,
        (hub.workMicros() - before) / 10);
  }

  /** Loads all hubs at the same time, and describes the result of the first hub. */
  private String load(String type, int rate) throws InterruptedException, ExecutionException {
    List<FutureTask<String>> loads =
        hubs.stream().map(hub -> new FutureTask<>(() -> hub.load(type, rate, seconds))).toList();
    loads.forEach(load -> new Thread(load).start());
    for (FutureTask<String> load : loads) {
      load.get();
    }
    return loads.getFirst().get();
  }
}
