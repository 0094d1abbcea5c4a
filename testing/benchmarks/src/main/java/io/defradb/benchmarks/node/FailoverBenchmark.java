package io.defradb.benchmarks.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how two hubs catch up after the kill of a hub, and after all devices were offline. The
 * hubs are processes, and the devices are embedded databases in this process.
 */
@Command(
    name = "failover-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures a failover and the return of all devices, and counts the readings.")
public final class FailoverBenchmark implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final String FLEET =
      """
      name: failover
      hubs: [{name: a, address: "127.0.0.1:%d"}, {name: b, address: "127.0.0.1:%d"}]
      schema: 'type Reading @key(fields: ["site", "number"]) { site: String number: Int }'
      flows: [{collection: Reading, direction: both, filter: "site = ${label.site}"}]
      """;

  @Option(names = "--node", description = "The command that starts a hub.")
  String command = CommandOptions.BUILT_NODE;

  @Option(names = "--devices", description = "The number of devices.")
  int count = 200;

  @Option(names = "--period", description = "The seconds between two readings of a device.")
  int period = 5;

  @Option(names = "--offline", description = "The seconds whose readings a device writes offline.")
  int offline = 600;

  @Option(names = "--port", description = "The first of four ports.")
  int port = 19_800;

  private final List<NodeProcess> hubs = new ArrayList<>();
  private final List<EmbeddedDatabase> devices = new ArrayList<>();
  private final List<Sync> syncs = new ArrayList<>();

  /** The number of readings that each device has written. */
  private int rounds;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FailoverBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("failover");
    System.out.println("The logs of the hubs are in " + folder);
    try {
      createFleet(folder);
      write(period);
      write(period);
      await("the last write", System.nanoTime());

      hubs.removeFirst().kill();
      long killed = System.nanoTime();
      long cpu = hubs.getFirst().workMicros();
      write(period);
      await("the kill of a hub", killed);
      System.out.println(
          "The other hub has worked "
              + (hubs.getFirst().workMicros() - cpu) / count
              + " µs per device");

      syncs.parallelStream().forEach(Sync::close);
      hubs.add(NodeProcess.start(command, folder.resolve("a"), port));
      for (int i = 0; i < offline / period; i++) {
        write(0);
      }
      long returned = System.nanoTime();
      devices.parallelStream().forEach(device -> device.sync().start());
      write(period);
      await("the return of all devices", returned);
      for (NodeProcess hub : hubs) {
        compareLedger(hub);
      }
      System.out.println("Both hubs have each reading once");
    } finally {
      for (NodeProcess hub : hubs) {
        hub.kill();
      }
    }
    return 0;
  }

  private void createFleet(Path folder) throws IOException, InterruptedException {
    hubs.add(NodeProcess.start(command, folder.resolve("a"), port));
    try (HttpConnection api = hubs.getFirst().connect()) {
      api.request("POST", "/fleet/apply", FLEET.formatted(port + 1, port + 3));
      String token = invite(api, "{\"name\":\"b\",\"role\":\"hub\"}");
      hubs.add(NodeProcess.start(command + " --join " + token, folder.resolve("b"), port + 2));
      for (int i = 0; i < count; i++) {
        EmbeddedDatabase device = EmbeddedDatabase.builder().open();
        devices.add(device);
        syncs.add(
            device.sync().join(invite(api, "{\"labels\":{\"site\":\"s" + i + "\"}}")).start());
        syncs.get(i).awaitSynced(LIMIT);
      }
    }
  }

  private static String invite(HttpConnection api, String member) throws IOException {
    return GraphqlText.member(api.request("POST", "/fleet/invite", member), "token");
  }

  /** Writes a reading on each device, spread over some seconds. */
  private void write(int seconds) {
    long begin = System.nanoTime();
    for (int i = 0; i < count; i++) {
      LockSupport.parkNanos(
          begin + TimeUnit.SECONDS.toNanos(seconds) * i / count - System.nanoTime());
      devices.get(i).collection("Reading").create(Map.of("site", "s" + i, "number", rounds));
    }
    rounds++;
  }

  /** Waits until the running hubs have all readings, and prints the time since an event. */
  private void await(String event, long since) throws IOException {
    for (NodeProcess hub : hubs) {
      try (HttpConnection api = hub.connect()) {
        while (!api.graphql("{_count(Reading:{})}").contains(":" + rounds * count + "}")) {
          if (System.nanoTime() - since > LIMIT.toNanos()) {
            throw new IOException("a hub lacks readings " + LIMIT + " after " + event);
          }
          NodeProcess.pause(500);
        }
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%,d readings have arrived %.1f s after %s%n",
        rounds * count,
        (System.nanoTime() - since) / 1e9,
        event);
  }

  private void compareLedger(NodeProcess hub) throws IOException {
    try (HttpConnection api = hub.connect()) {
      for (int i = 0; i < count; i++) {
        String found =
            api.graphql("{Reading(filter:{site:{_eq:\"s" + i + "\"}},order:{number:ASC}){number}}");
        List<Integer> numbers =
            new ObjectMapper()
                .readTree(found).findValues("number").stream().map(JsonNode::asInt).toList();
        if (!numbers.equals(IntStream.range(0, rounds).boxed().toList())) {
          throw new IOException("the site s" + i + " has the readings " + numbers);
        }
      }
    }
  }
}
