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
 * Writes readings through an edge with a size limit to a hub and the lake, and then writes to a
 * collection without a policy for comparison. The rate with retention is that of the second half,
 * when the nodes are warm and remove as much as they receive. Exits with 1 if the lake lacks a
 * reading.
 */
@Command(
    name = "retention-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the disk space and write rate of an edge with a size limit.")
public final class RetentionBenchmark implements Callable<Integer> {
  private static final String LIMITED = "Reading";
  private static final String UNLIMITED = "Unlimited";

  @Option(names = "--readings", description = "Readings with retention.")
  int readings = 2_000_000;

  @Option(names = "--baseline", description = "Readings without retention; 0 = none.")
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

  @Option(names = "--port", description = "The first of seven ports.")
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
        new Pipeline(new ServerSettings(home, folder, 1, port, port + 2, port + 4, port + 5))) {
      pipeline.start(List.of(LIMITED, UNLIMITED));
      if (isHubForgetting) {
        limit(pipeline.hub, "\"acceptLimits\":true,\"connector\":\"" + Pipeline.CONNECTOR + "\"");
      }
      limit(pipeline.edge, "\"keepers\":[" + pipeline.hubInfo() + "]");
      var writer = new ReadingWriter(pipeline.edge, LIMITED, lagMax, isOneDocument);
      Speed with = writeWithRetention(pipeline, writer, folder);
      print("Edge's storage: %s", pipeline.edge.call("GET", "/storage", null));
      long rows = pipeline.awaitLake(LIMITED, writer.written());
      print("Lake: %d of %d readings", rows, writer.written());
      if (baseline > 0) {
        pipeline.edge.call("DELETE", "/retention/" + LIMITED, null);
        pipeline.hub.call("DELETE", "/retention/" + LIMITED, null);
        Speed without =
            measure(
                pipeline,
                new ReadingWriter(pipeline.edge, UNLIMITED, lagMax, isOneDocument),
                baseline);
        print("Without retention: %s", without);
        print(
            "Ratio: %.2f by rate, %.2f by CPU time",
            with.perSecond / without.perSecond, without.cpuMicros / with.cpuMicros);
      }
      return rows == writer.written() ? 0 : 1;
    }
  }

  /** {@code cpuMicros} is the CPU time of edge and hub for one reading. */
  private record Speed(double perSecond, double cpuMicros) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%.0f readings/s, %.0f microseconds of the nodes' CPU time each",
          perSecond,
          cpuMicros);
    }
  }

  private Speed measure(Pipeline pipeline, ReadingWriter writer, int count)
      throws InterruptedException {
    int before = writer.written();
    Duration cpuBefore = pipeline.nodesCpuTime();
    long begin = System.nanoTime();
    writer.write(count, Duration.ofMinutes(minutes).dividedBy(2));
    double written = writer.written() - before;
    return new Speed(
        written * 1e9 / (System.nanoTime() - begin),
        pipeline.nodesCpuTime().minus(cpuBefore).toNanos() / 1e3 / written);
  }

  private void limit(DefraClient node, String fields) throws InterruptedException {
    Pipeline.send(
        node, "PUT", "/retention/" + LIMITED, "{\"maxSize\":\"" + maxSize + "\"," + fields + "}");
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the tasks do not throw
  private Speed writeWithRetention(Pipeline pipeline, ReadingWriter writer, Path folder)
      throws InterruptedException {
    var edge = new FolderSizes(folder.resolve("edge"));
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
      measure(pipeline, writer, readings / 2);
      Speed speed = measure(pipeline, writer, readings);
      print("With retention: %s, %d rejected requests", speed, writer.rejections());
      print("Edge's folder: %s", edge.summary());
      print("Hub's folder: %s", hub.summary());
      return speed;
    } finally {
      timer.shutdownNow();
    }
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
