package io.defradb.benchmarks.retention;

import io.defradb.client.DefraClient;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.text.Quantities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Writes readings through an edge with a size limit to a hub and the lake. In the second half, when
 * the nodes are warm and remove as much as they receive, it takes turns with an edge without a
 * policy, so that both rates are measured under the same conditions. Exits with 1 if the lake lacks
 * a reading.
 */
@Command(
    name = "retention-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the disk space and write rate of an edge with a size limit.")
public final class RetentionBenchmark implements Callable<Integer> {
  private static final String LIMITED = "Reading";
  private static final String UNLIMITED = "Unlimited";
  private static final int ROUNDS = 10;

  @Option(names = "--readings", description = "Readings with retention.")
  int readings = 2_000_000;

  @Option(
      names = "--baseline",
      description = "Readings without retention, after a warm-up of a third as many; 0 = none.")
  int baseline = 200_000;

  @Option(names = "--minutes", description = "Stop writing with retention after this time.")
  int minutes = 600;

  @Option(names = "--max-size", description = "The size limit.")
  String maxSize = "200MB";

  @Option(names = "--updates", description = "All readings update one document.")
  boolean isOneDocument;

  @Option(
      names = "--connector",
      description = "The hub has the limit too, and forgets what Kafka has.")
  boolean isHubForgetting;

  @Option(names = "--port", description = "The first of nine ports.")
  int port = 19_400;

  @Option(names = "--dir", description = "Where the run leaves a folder with its data and logs.")
  Path parent = Path.of("target");

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new RetentionBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("defradb.home", "")).toAbsolutePath();
    Path folder =
        Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "retention");
    print("Data and logs: %s", folder);
    long lagMax = Math.min(10_000, Quantities.parseSize(maxSize) / 10_000);
    try (var pipeline =
        new Pipeline(new ServerSettings(home, folder, 2, port, port + 3, port + 5, port + 6))) {
      pipeline.start(List.of(LIMITED, UNLIMITED));
      if (isHubForgetting) {
        limit(pipeline.hub, "\"acceptLimits\":true,\"connector\":\"" + Pipeline.CONNECTOR + "\"");
      }
      limit(pipeline.edge, "\"keepers\":[" + pipeline.hubInfo() + "]");
      var writer = new ReadingWriter(pipeline.edge, LIMITED, lagMax, isOneDocument);
      var other = new ReadingWriter(pipeline.otherEdge, UNLIMITED, lagMax, isOneDocument);
      watchingFolders(writer, folder, () -> write(pipeline, writer, other));
      print("Edge's storage: %s", pipeline.edge.call("GET", "/storage", null));
      long rows = pipeline.awaitLake(LIMITED, writer.written());
      print("Lake: %d of %d readings", rows, writer.written());
      return rows == writer.written() ? 0 : 1;
    }
  }

  /** The cost of some readings; {@code cpu} is the CPU time of all nodes. */
  private record Cost(long readings, Duration elapsed, Duration cpu) {
    static final Cost NONE = new Cost(0, Duration.ZERO, Duration.ZERO);

    Cost plus(Cost more) {
      return new Cost(readings + more.readings, elapsed.plus(more.elapsed), cpu.plus(more.cpu));
    }

    double perSecond() {
      return readings * 1e9 / elapsed.toNanos();
    }

    double cpuMicros() {
      return cpu.toNanos() / 1e3 / readings;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%.0f readings/s, %.0f microseconds of the nodes' CPU time each",
          perSecond(),
          cpuMicros());
    }
  }

  private void write(Pipeline pipeline, ReadingWriter limited, ReadingWriter other)
      throws InterruptedException {
    Duration half = Duration.ofMinutes(minutes).dividedBy(2);
    other.write(baseline / 3, half);
    limited.write(readings / 2, half);
    Cost with = Cost.NONE;
    Cost without = Cost.NONE;
    Duration roundMax = half.dividedBy(ROUNDS);
    for (int left = ROUNDS; left > 0; left--) {
      with = with.plus(measure(pipeline, limited, (readings - limited.written()) / left, roundMax));
      without = without.plus(measure(pipeline, other, baseline / ROUNDS, roundMax));
    }
    print("With retention: %s, %d rejected requests", with, limited.rejections());
    if (without.readings > 0) {
      print("Without retention: %s", without);
      print(
          "Ratio: %.2f by rate, %.2f by CPU time",
          with.perSecond() / without.perSecond(), without.cpuMicros() / with.cpuMicros());
    }
  }

  private static Cost measure(Pipeline pipeline, ReadingWriter writer, int count, Duration timeMax)
      throws InterruptedException {
    int before = writer.written();
    Duration cpuBefore = pipeline.nodesCpuTime();
    long begin = System.nanoTime();
    writer.write(before + count, timeMax);
    return new Cost(
        writer.written() - before,
        Duration.ofNanos(System.nanoTime() - begin),
        pipeline.nodesCpuTime().minus(cpuBefore));
  }

  private void limit(DefraClient node, String fields) throws InterruptedException {
    Pipeline.send(
        node, "PUT", "/retention/" + LIMITED, "{\"maxSize\":\"" + maxSize + "\"," + fields + "}");
  }

  private interface Writing {
    void run() throws InterruptedException;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the tasks do not throw
  private static void watchingFolders(ReadingWriter writer, Path folder, Writing writing)
      throws InterruptedException {
    var edge = new FolderSizes(folder.resolve("edge-1"));
    var hub = new FolderSizes(folder.resolve("hub"));
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      for (FolderSizes sizes : List.of(edge, hub)) {
        timer.scheduleWithFixedDelay(
            () -> sizes.sample(writer.written()), 0, 200, TimeUnit.MILLISECONDS);
      }
      timer.scheduleAtFixedRate(
          () ->
              print(
                  "%9d readings, edge %.0f MB, hub %.0f MB",
                  writer.written(), edge.currentMegabytes(), hub.currentMegabytes()),
          30,
          30,
          TimeUnit.SECONDS);
      writing.run();
      print("Edge's folder: %s", edge.summary());
      print("Hub's folder: %s", hub.summary());
    } finally {
      timer.shutdownNow();
    }
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
