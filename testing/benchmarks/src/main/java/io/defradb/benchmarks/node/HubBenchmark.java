package io.defradb.benchmarks.node;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final String SDL =
      Stream.of("Up", "Both", "Down")
          .map(
              it ->
                  "type "
                      + it
                      + " @key(fields: [\"sensor\", \"number\"]) { site: String sensor: String number: Int celsius: Float }")
          .collect(Collectors.joining(" "));
  private static final String FLEET =
      """
      name: scale
      hubs: [{name: hub, address: "127.0.0.1:PORT"}]
      schema: 'SDL'
      roles:
        device: {read: [Both, Down], write: [Up, Both]}
        sender: {write: [Up]}
      flows:
        - {collection: Up, direction: up, filter: "site = ${label.site}"}
        - {collection: Both, role: device, direction: both, filter: "site = ${label.site}"}
        - {collection: Down, role: device, direction: down, filter: "site = ${label.site}"}
      """;
  private static final int REPORT_SECONDS = 30;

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

  @Option(names = "--port", description = "The first of two ports.")
  int port = 19_700;

  @Option(
      names = "--dir",
      description = "The hub's folder. A later run continues with its documents.")
  Path folder = Path.of("target", "hub");

  private final SignedReadings signed = new SignedReadings(SDL);
  private final List<ReplayDevice> devices = new ArrayList<>();
  private final Semaphore arrived = new Semaphore(0);
  private long number = System.currentTimeMillis() * 1000;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new HubBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeProcess hub = NodeProcess.start(command, folder, port);
    try (HttpConnection api = hub.connect()) {
      api.request(
          "POST", "/fleet/apply", FLEET.replace("PORT", "" + (port + 1)).replace("SDL", SDL));
      for (int count : documents) {
        measureJoins(hub, api, count);
      }
      for (int count : deviceCounts) {
        measureDevices(hub, api, count);
      }
    } finally {
      hub.stop();
    }
    return 0;
  }

  private void measureJoins(NodeProcess hub, HttpConnection api, int count)
      throws IOException, InterruptedException {
    join(api, "device", "s" + ++number).close();
    for (int stored = Integer.parseInt(api.graphql("{_count(Both:{})}").replaceAll("\\D", ""));
        stored < count;
        stored += 1000) {
      ingest(api, "Both", "elsewhere", 1000);
      if (stored == 10_000) {
        join(api, "device", "s" + ++number)
            .close(); // a hub with devices derives its indexes as it grows
      }
    }
    long[] least = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
    for (int i = 0; i < 6; i++) {
      String site = "s" + ++number;
      long begin = hub.workMicros();
      join(api, "sender", site + "-up").close();
      long first = hub.workMicros();
      EmbeddedDatabase device = join(api, "device", site);
      long second = hub.workMicros();
      String check = api.request("POST", "/fleet/check", "{\"members\":[\"" + site + "\"]}");
      long[] used = {first - begin, second - first, hub.workMicros() - second};
      device.close();
      if (!GraphqlText.member(check, "result").equals("equal")) {
        throw new IOException(check);
      }
      Arrays.setAll(least, k -> Math.min(least[k], used[k]));
    }
    System.out.printf(
        Locale.ROOT,
        "%,d documents: join of a sender %d ms, join %d ms, check %d ms%n",
        count,
        least[0] / 1000,
        least[1] / 1000,
        least[2] / 1000);
  }

  private static String invite(HttpConnection api, String role, String site) throws IOException {
    return GraphqlText.member(
        api.request(
            "POST",
            "/fleet/invite",
            "{\"name\":\""
                + site
                + "\",\"role\":\""
                + role
                + "\",\"labels\":{\"site\":\""
                + site
                + "\"}}"),
        "token");
  }

  private static EmbeddedDatabase join(HttpConnection api, String role, String site)
      throws IOException, InterruptedException {
    EmbeddedDatabase database = EmbeddedDatabase.builder().open();
    database.sync().join(invite(api, role, site)).start().awaitSynced(Duration.ofMinutes(5));
    return database;
  }

  private void ingest(HttpConnection api, String type, String site, int count) throws IOException {
    IngestedPeople.create(
        api,
        Stream.generate(
                () ->
                    "{\"op\":\"upsert\",\"collection\":\""
                        + type
                        + "\",\"offset\":"
                        + ++number
                        + ",\"key\":{\"sensor\":\"a\",\"number\":"
                        + number
                        + "},\"document\":{\"site\":\""
                        + site
                        + "\",\"celsius\":20.5}}")
            .limit(count)
            .toList());
  }

  private void measureDevices(NodeProcess hub, HttpConnection api, int count)
      throws IOException, InterruptedException {
    boolean isCold = devices.isEmpty();
    List<String> followed = List.of(signed.collectionId("Both"), signed.collectionId("Down"));
    while (devices.size() < count) {
      String site = "s" + ++number;
      var device = new ReplayDevice(site, JoinToken.parse(invite(api, "device", site)));
      device.follow(followed, Bytes.EMPTY, listed -> arrived.release((int) listed));
      devices.add(device);
    }
    for (String type : flows) {
      if (isCold) {
        load(hub, api, type, rates.get(0));
      }
      for (int rate : rates) {
        System.out.printf(
            Locale.ROOT,
            "%d devices, %s, %d per second: %s%n",
            count,
            type,
            rate,
            load(hub, api, type, rate));
      }
    }
    NodeProcess.pause(10_000); // the hub flushes and collects its garbage after a load

    long before = hub.workMicros();
    NodeProcess.pause(10_000);
    System.out.printf(
        Locale.ROOT,
        "%d devices, idle: %d µs per second%n",
        count,
        (hub.workMicros() - before) / 10);
  }

  /** Writes at a steady rate, awaits all readings, and describes the result. */
  private String load(NodeProcess hub, HttpConnection api, String type, int rate)
      throws IOException, InterruptedException {
    int each = Math.max(1, rate * seconds / devices.size());
    long[] delays = new long[each * devices.size()];
    boolean isDown = type.equals("Down");
    signed.add(devices, type, isDown ? 0 : each);
    long seq = newestSeq(api);
    long cpu = hub.workMicros();
    long begin = System.nanoTime();
    for (int i = 0; i < delays.length; i++) {
      int index = i;
      long due = begin + i * 1_000_000_000L / rate;
      LockSupport.parkNanos(due - System.nanoTime());
      ReplayDevice device = devices.get(i % devices.size());
      if (isDown) {
        ingest(api, type, device.site, 1);
      } else {
        device.write(
            () -> {
              delays[index] = System.nanoTime() - due;
              arrived.release();
            });
      }
      if (!isDown && i % Math.max(1, rate * REPORT_SECONDS / devices.size()) == 0) {
        var unused = device.report();
      }
    }
    long asked = System.nanoTime();
    newestSeq(api);
    long responseMillis = (System.nanoTime() - asked) / 1_000_000;
    if (!arrived.tryAcquire(delays.length, 2, TimeUnit.MINUTES)
        || newestSeq(api) != seq + 2L * delays.length) {
      throw new IOException("the hub has not stored each reading once within two minutes");
    }
    double elapsed = (System.nanoTime() - begin) / 1e9;
    Arrays.sort(delays);
    return String.format(
            Locale.ROOT,
            "%.0f arrive per second, %d µs each; the API responds in %d ms",
            delays.length / elapsed,
            (hub.workMicros() - cpu) / delays.length,
            responseMillis)
        + (isDown ? "" : "; 99% within " + delays[delays.length * 99 / 100] / 1_000_000 + " ms");
  }

  private static long newestSeq(HttpConnection api) throws IOException {
    return Long.parseLong(
        api.request("GET", "/changes/info", "").replaceFirst("(?s).*\"newestSeq\":(\\d+).*", "$1"));
  }
}
