package io.defradb.benchmarks.connectors;

import io.defradb.quickstart.server.ServerSettings;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * A command-line benchmark of the throughput of the Kafka sink and source connectors, with database
 * node, Kafka broker and Connect worker on this machine. Unit: records (one document and one event
 * each) per second, and microseconds of CPU per record by process. Data: five fields. The node
 * first signs nothing. After a restart it signs half as many further documents, and the latency is
 * measured.
 *
 * <p>Command: {@code testing/benchmarks/connectors [--unsigned]}, {@code
 * testing/benchmarks/connectors --soak 10}.
 */
@Command(
    name = "connector-benchmark",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measures the throughput of both connectors: into a node, and out of its log.")
public final class ConnectorBenchmark implements Callable<Integer> {
  @Option(names = "--unsigned", description = "The node is not restarted with signatures.")
  boolean isUnsigned;

  @Option(
      names = "--documents",
      paramLabel = "N",
      description = "New documents, and events (default: ${DEFAULT-VALUE}).")
  int documents = 100_000;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description =
          "Partitions of the sink's topic, with one task for each (default: ${DEFAULT-VALUE}).")
  int partitions = 2;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Shards of the source, with one task for each (default: ${DEFAULT-VALUE}).")
  int shards = 1;

  @Option(
      names = "--paced",
      paramLabel = "N",
      description = "Records per second while the lag is measured (default: ${DEFAULT-VALUE}).")
  int paced = 1000;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "How long each lag is measured, its second half counts: the first compiles (default:"
              + " ${DEFAULT-VALUE}).")
  int pacedSeconds = 60;

  @Option(
      names = "--updates",
      description = "Afterwards write the same keys again, with other values.")
  boolean isUpdating;

  @Option(names = "--sink", paramLabel = "KEY=VALUE", description = "A setting of the sink.")
  Map<String, String> sinkSettings = new LinkedHashMap<>();

  @Option(names = "--source", paramLabel = "KEY=VALUE", description = "A setting of the source.")
  Map<String, String> sourceSettings = new LinkedHashMap<>();

  @Option(
      names = "--soak",
      paramLabel = "MINUTES",
      description =
          "Instead, run records in a cycle at the rate of --paced, print memory every 30 seconds,"
              + " and report by the exit code whether it stayed flat.")
  int soakMinutes;

  @Option(
      names = "--jdbc",
      paramLabel = "URL",
      description =
          "Compare with Debezium's JDBC sink and PostgreSQL source, through an empty database such as"
              + " jdbc:postgresql://127.0.0.1:5432/postgres. The server needs wal_level=logical and"
              + " must trust the user postgres. First: mvn -f testing/benchmarks/debezium package.")
  @Nullable String database;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The node's port; broker and worker use the next ones (default: ${DEFAULT-VALUE}).")
  int port = 19181;

  private final PrintStream out;

  ConnectorBenchmark(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ConnectorBenchmark(System.out)).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Path home = Path.of(System.getProperty("defradb.home", "")).toAbsolutePath();
    Path folder = Files.createTempDirectory("connector-benchmark");
    print("%d cores; servers in %s", Runtime.getRuntime().availableProcessors(), folder);
    int code = soakMinutes > 0 ? soak(home, folder) : speed(home, folder);
    if (code == 0) { // after a failure the logs are kept
      Utils.delete(folder.toFile());
    }
    return code;
  }

  private int speed(Path home, Path folder) throws Exception {
    SigningRate.Rate signing = SigningRate.measure();
    print(
        "the machine creates %,.0f signatures per second (%.1f us CPU each)",
        signing.perSecond(), signing.cpuMicros());
    Path[] plugins = database == null ? new Path[0] : new Path[] {home.resolve(Debezium.PLUGIN)};
    var settings = new ServerSettings(home, folder, port, port + 1, port + 3);
    try (var stack = new Stack(settings, plugins)) {
      stack.start("--no-signing");
      var sink = SinkRun.intoNode(stack, partitions, sinkSettings);
      try (var records = Records.open(SinkRun.TOPIC, partitions, settings.kafkaAddress())) {
        records.write(0, documents, 0);
        sink.start();
        double unsigned = report("sink, unsigned", sink.drain(documents));
        sink.pause();
        double jdbc = database == null ? Double.NaN : fillTable(stack, database);
        if (isUpdating) {
          records.write(0, documents, 1);
          sink.resume();
          report("sink, known documents", sink.drain(documents));
        }
        for (String topic : List.of(SourceRun.TOPIC, Debezium.EVENTS)) {
          Records.open(topic, 1, settings.kafkaAddress()).close();
        }
        long changes = (isUpdating ? 2L : 1L) * documents;
        var source = new SourceRun(stack, shards, sourceSettings);
        source.prepare();
        drain(stack, SourceRun.CONNECTOR, SourceRun.TOPIC, changes);
        if (database != null) {
          // Both sources are compared after the first run has compiled Kafka's code.
          double postgres = drain(stack, Debezium.SOURCE, Debezium.EVENTS, documents);
          source.rewind();
          double again = drain(stack, SourceRun.CONNECTOR, SourceRun.TOPIC, changes);
          print("source relative to Debezium's PostgreSQL source: %.2f", again / postgres);
          print("sink, unsigned, relative to Debezium's JDBC sink: %.2f", unsigned / jdbc);
        }
        if (!isUnsigned) {
          stack.restartSigning();
          records.write(documents, documents / 2, 0);
          sink.resume();
          double signed = report("sink, signed", sink.drain(documents / 2));
          if (database != null) {
            print("sink, signed, relative to Debezium's JDBC sink: %.2f", signed / jdbc);
          }
        }
        boolean isPaced = paced > 0 && pacedSeconds > 0;
        if (isPaced && !"commit".equals(sourceSettings.get("output.format"))) {
          lags(stack, sink, records);
        }
      }
    }
    return 0;
  }

  private int soak(Path home, Path folder) throws InterruptedException {
    try (var stack = new Stack(new ServerSettings(home, folder, port, port + 1, port + 3))) {
      stack.start(isUnsigned ? new String[] {"--no-signing"} : new String[0]);
      String brokers = stack.settings().kafkaAddress();
      try (var records = Records.open(SinkRun.TOPIC, partitions, brokers);
          var topic = Records.open(SourceRun.TOPIC, 1, brokers);
          var events = new EventsProbe(SourceRun.TOPIC, brokers)) {
        var source = new SourceRun(stack, shards, sourceSettings);
        source.prepare();
        source.start();
        SinkRun.intoNode(stack, partitions, sinkSettings).start();
        var soak = new Soak(stack, paced, out::println);
        return soak.run(soakMinutes, records, events) ? 0 : 1;
      }
    }
  }

  /** Returns the rate of Debezium's sink. Its source gets a replication slot before. */
  private double fillTable(Stack stack, String url) throws InterruptedException {
    stack.run(Debezium.SOURCE, Debezium.source(url));
    stack.stop(Debezium.SOURCE);
    try (var offsets = new CommittedOffsets(Debezium.SINK, stack.settings().kafkaAddress())) {
      var sink = new SinkRun(stack, Debezium.SINK, Debezium.sink(url, partitions), offsets::sum);
      sink.start();
      double rate = report("Debezium's JDBC sink", sink.drain(documents));
      sink.pause();
      return rate;
    }
  }

  /** Runs a stopped source until it has sent the events, and returns its rate. */
  private double drain(Stack stack, String connector, String topic, long count)
      throws InterruptedException {
    String brokers = stack.settings().kafkaAddress();
    try (var events = new EventsProbe(topic, brokers)) {
      events.skipAll();
      stack.resume(connector);
      double rate = report(connector, SourceRun.drain(stack, connector, events, count));
      events.await(count);
      stack.stop(connector);
      return rate;
    }
  }

  /**
   * Measures the delay of events. The sink is paused while documents are written to the node, so
   * that it uses no CPU.
   */
  private void lags(Stack stack, SinkRun sink, Records records) throws InterruptedException {
    int count = paced * pacedSeconds;
    try (var events = new EventsProbe(SourceRun.TOPIC, stack.settings().kafkaAddress())) {
      events.skipAll();
      stack.resume(SourceRun.CONNECTOR);
      events.await(isUnsigned ? 0 : documents / 2);
      sink.resume();
      var run = new LagRun(stack, events, paced, count, out::println);
      run.run("record", () -> records.writePaced(2 * documents, count, paced));
      sink.pause();
      var mutations = new Mutations(URI.create(stack.settings().nodeUrl()));
      run.run("mutation", () -> mutations.writePaced(count, paced));
    }
  }

  private double report(String what, Samples samples) {
    double warm = samples.warmRate();
    print(
        "%s: %,.0f/s warm, %,.0f/s from cold; CPU %s",
        what, warm, samples.rate(), CpuMeter.text(samples.warmMicros()));
    samples
        .earlyRate()
        .ifPresent(rate -> print("  the first 30 s relative to the warm rate: %.2f", rate / warm));
    return warm;
  }

  private void print(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
