package io.defradb.benchmarks.node;

import io.defradb.fleet.signed.JoinToken;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hub of one group, with the {@link ReplayDevice}s that write to it. Not thread-safe. */
final class LoadedHub implements AutoCloseable {
  static final String SDL =
      Stream.of("Up", "Both", "Down")
          .map(it ->
              "type "
                  + it
                  + " @key(fields: [\"sensor\", \"number\"]) { site: String sensor: String number: Int celsius: Float }")
          .collect(Collectors.joining(" "));
  private static final int REPORT_SECONDS = 30;

  final NodeProcess process;
  final HttpConnection api;
  private final String group;
  private final SignedReadings signed = new SignedReadings(SDL);
  private final List<ReplayDevice> devices = new ArrayList<>();
  private final Semaphore arrived = new Semaphore(0);
  private long number = System.currentTimeMillis() * 1000;

  LoadedHub(NodeProcess process, String group) throws IOException {
    this.process = process;
    this.api = process.connect();
    this.group = group;
  }

  String newSite() {
    return "s" + ++number;
  }

  /** Returns a token for a member of this group, whose name is also its site. */
  String invite(String role, String name) throws IOException {
    String labels =
        role.equals("hub") ? "" : "\"site\":\"%s\",\"group\":\"%s\"".formatted(name, group);
    String member =
        "{\"name\":\"%s\",\"role\":\"%s\",\"labels\":{%s}}".formatted(name, role, labels);
    return GraphqlText.member(api.request("POST", "/fleet/invite", member), "token");
  }

  void ingest(String type, String site, int count) throws IOException {
    IngestedPeople.create(
        api,
        Stream.generate(() ->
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

  /** Lets further devices join, up to a total. */
  void addDevices(int count) throws IOException {
    List<String> followed = List.of(signed.collectionId("Both"), signed.collectionId("Down"));
    while (devices.size() < count) {
      String site = newSite();
      var device = new ReplayDevice(site, JoinToken.parse(invite("device", site)));
      device.follow(followed, Bytes.EMPTY, listed -> arrived.release((int) listed));
      devices.add(device);
    }
  }

  /** Writes at a steady rate, awaits all readings, and describes the result. */
  String load(String type, int rate, int seconds) throws IOException, InterruptedException {
    int each = Math.max(1, rate * seconds / devices.size());
    long[] delays = new long[each * devices.size()];
    boolean isDown = type.equals("Down");
    signed.add(devices, type, isDown ? 0 : each);
    long seq = newestSeq();
    long cpu = process.workMicros();
    long begin = System.nanoTime();
    for (int i = 0; i < delays.length; i++) {
      int index = i;
      long due = begin + i * 1_000_000_000L / rate;
      LockSupport.parkNanos(due - System.nanoTime());
      ReplayDevice device = devices.get(i % devices.size());
      if (isDown) {
        ingest(type, device.site, 1);
      } else {
        device.write(() -> {
          delays[index] = System.nanoTime() - due;
          arrived.release();
        });
      }
      if (!isDown && i % Math.max(1, rate * REPORT_SECONDS / devices.size()) == 0) {
        var _ = device.report();
      }
    }
    long asked = System.nanoTime();
    newestSeq();
    long responseMillis = (System.nanoTime() - asked) / 1_000_000;
    if (!arrived.tryAcquire(delays.length, 2, TimeUnit.MINUTES)
        || newestSeq() != seq + 2L * delays.length) {
      throw new IOException("the hub has not stored each reading once within two minutes");
    }
    double elapsed = (System.nanoTime() - begin) / 1e9;
    Arrays.sort(delays);
    return String.format(
            Locale.ROOT,
            "%.0f arrive per second, %d µs each; the API responds in %d ms",
            delays.length / elapsed,
            (process.workMicros() - cpu) / delays.length,
            responseMillis)
        + (isDown ? "" : "; 99% within " + delays[delays.length * 99 / 100] / 1_000_000 + " ms");
  }

  private long newestSeq() throws IOException {
    return Long.parseLong(
        api.request("GET", "/changes/info", "").replaceFirst("(?s).*\"newestSeq\":(\\d+).*", "$1"));
  }

  @Override
  public void close() throws IOException {
    try (api) {
      process.stop();
    }
  }
}
