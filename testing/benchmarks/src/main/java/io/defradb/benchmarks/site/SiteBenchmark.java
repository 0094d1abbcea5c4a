package io.defradb.benchmarks.site;

import io.defradb.benchmarks.node.CommandOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Carries numbered readings from a site to a data center, and counts there which are lost or
 * doubled. With {@code --faults true}, the uplink fails after a twentieth of the readings and
 * returns after the last. Meanwhile the site's programs are killed twice, and its power is cut
 * twice. It needs root, Mosquitto and {@code xfs_io}.
 */
public final class SiteBenchmark {

  private static final Duration QUIET = Duration.ofSeconds(20);
  private static final Duration RETURN_MAX = Duration.ofMinutes(3);

  private final Site site;
  private final Route route;
  private final int readings;
  private final int rate;
  private final boolean hasFaults;

  private SiteBenchmark(Site site, Route route, CommandOptions options) {
    this.site = site;
    this.route = route;
    this.readings = options.integer("--readings");
    this.rate = options.integer("--rate");
    this.hasFaults = Boolean.parseBoolean(options.text("--faults"));
  }

  public static void main(String[] arguments) throws Exception {
    var options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--route",
                "defradb",
                "--readings",
                "100000",
                "--rate",
                "0",
                "--faults",
                "false",
                "--defradb",
                "bin/defradb",
                "--heap",
                "",
                "--nats",
                "/usr/sbin/nats-server"));
    try (var site = new Site(Files.createTempDirectory("site"))) {
      print("%s, with logs in %s", options.text("--route"), site.folder());
      site.create();
      Route route =
          switch (options.text("--route")) {
            case "defradb" ->
                new DefraRoute(site, options.text("--defradb"), options.text("--heap"));
            case "mosquitto" -> new MosquittoRoute(site);
            case "nats" -> new NatsRoute(site, options.text("--nats"), false);
            case "nats-synced" -> new NatsRoute(site, options.text("--nats"), true);
            default ->
                throw new IllegalArgumentException(
                    "--route is defradb, mosquitto, nats or nats-synced");
          };
      route.start();
      site.settle();
      new SiteBenchmark(site, route, options).run();
      route.stop();
    } catch (Exception failure) {
      failure.printStackTrace();
      System.exit(1); // the threads of the clients would keep the process alive
    }
    System.exit(0);
  }

  private void run() throws Exception {
    long linkBefore = site.uplinkBytes();
    long began = System.nanoTime();
    publish();
    if (hasFaults) {
      Thread.sleep(QUIET);
      print("bytes on the site's disk per reading: %d", site.diskBytes() / readings);
      long before = route.progress();
      site.setUplink(true);
      long returned = System.nanoTime();
      while (route.progress() == before && System.nanoTime() - returned < RETURN_MAX.toNanos()) {
        Thread.sleep(50);
      }
      print("seconds until the first reading arrives: %.1f", (System.nanoTime() - returned) / 1e9);
      print("seconds to catch up: %.1f", (awaitLastArrival() - returned) / 1e9);
    } else {
      print("readings per second: %.0f", readings / ((awaitLastArrival() - began) / 1e9));
      print("peak of resident memory in MB: %s", site.residentMegabytes());
    }
    print("bytes on the uplink per reading: %d", (site.uplinkBytes() - linkBefore) / readings);
    List<Integer> received = route.received();
    Set<Integer> distinct = new HashSet<>(received);
    print("lost: %d, doubled: %d", readings - distinct.size(), received.size() - distinct.size());
    route
        .acknowledged()
        .ifPresent(all ->
            print(
                "acknowledged by the device: %d, of which lost: %d",
                all.size(), all.stream().filter(it -> !distinct.contains(it)).count()));
  }

  private void publish() throws Exception {
    try (var sensors = new Sensors()) {
      long due = System.nanoTime();
      for (int number = 0; number < readings; number++) {
        if (hasFaults && number == readings / 20) {
          site.setUplink(false);
        } else if (hasFaults && number > 0 && number % (readings / 5) == 0) {
          interrupt(number / (readings / 5) % 2 == 0);
          sensors.reconnect();
          due = System.nanoTime();
        }
        if (rate > 0) {
          due += 1_000_000_000L / rate;
          LockSupport.parkNanos(due - System.nanoTime());
        }
        sensors.publish(number);
      }
      sensors.flush();
    }
  }

  private void interrupt(boolean isPowerCut) throws IOException {
    if (isPowerCut) {
      site.cutPower();
    } else {
      site.kill();
    }
    route.restartSite();
  }

  /** Returns the time of the last arrival, once nothing has followed it for a while. */
  private long awaitLastArrival() throws Exception {
    long last = System.nanoTime();
    for (long seen = route.progress(); System.nanoTime() - last < QUIET.toNanos(); ) {
      Thread.sleep(100);
      long now = route.progress();
      if (now != seen) {
        seen = now;
        last = System.nanoTime();
      }
    }
    return last;
  }

  private static void print(String format, Object... arguments) {
    System.out.println(String.format(Locale.ROOT, format, arguments));
  }
}
