package io.defradb.benchmarks.connectors;

import io.defradb.quickstart.server.ServerSettings;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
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
 * each) per second, and microseconds of CPU per record by process. Data: five fields; first new
 * keys, then the same keys with other values.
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
  @Option(names = "--unsigned", description = "The node signs nothing.")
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
          "After our sink, Debezium's JDBC sink writes the same records into this database, H2 or"
              + " PostgreSQL. Build it first: mvn -f testing/benchmarks/jdbc-sink package.")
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
    double recordsMax = signing.perSecond() / SigningRate.SIGNATURES_A_RECORD;
    double mutationsMax = signing.perSecond() / SigningRate.SIGNATURES_A_MUTATION;
    print(
        "the machine creates %,.0f signatures per second (%.1f us CPU each): %,.0f records, %,.0f"
            + " mutations",
        signing.perSecond(), signing.cpuMicros(), recordsMax, mutationsMax);
    Path[] plugins =
        database == null ? new Path[0] : new Path[] {home.resolve(DebeziumJdbc.PLUGIN)};
    var settings = new ServerSettings(home, folder, port, port + 1, port + 3);
    try (var stack = new Stack(settings, plugins)) {
      stack.start(isUnsigned ? new String[] {"--no-signing"} : new String[0]);
      String brokers = stack.settings().kafkaAddress();
      var sink = SinkRun.intoNode(stack, partitions, sinkSettings);
      try (var records = Records.open(SinkRun.TOPIC, partitions, brokers)) {
        records.write(documents, 0);
        double created = fill("sink, new documents", sink, sink::start);
        if (!isUnsigned) {
          print(
              "  %.0f %% of the records that the machine can sign, %.0f %% of the mutations",
              100 * created / recordsMax, 100 * created / mutationsMax);
        }
        if (database != null) {
          compare(stack, database, created);
        }
        if (isUpdating) {
          sink.pause();
          records.write(documents, 1);
          fill("sink, known documents", sink, sink::resume);
        }
        drainSource(stack, brokers);
        boolean isPaced = paced > 0 && pacedSeconds > 0;
        if (isPaced && !"commit".equals(sourceSettings.get("output.format"))) {
          lags(stack, sink, records, brokers);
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

  private void compare(Stack stack, String url, double rate) throws InterruptedException {
    String brokers = stack.settings().kafkaAddress();
    try (var offsets = new CommittedOffsets(DebeziumJdbc.CONNECTOR, brokers)) {
      Map<String, String> config = DebeziumJdbc.settings(url, partitions);
      var sink = new SinkRun(stack, DebeziumJdbc.CONNECTOR, config, offsets::sum);
      double debeziumRate = fill("Debezium's JDBC sink, new rows", sink, sink::start);
      sink.pause();
      print("  %.2f times the rate of our sink", debeziumRate / rate);
    }
  }

  private double fill(String what, SinkRun sink, Runnable start) throws InterruptedException {
    start.run();
    return report(what, sink.drain(documents));
  }

  private void drainSource(Stack stack, String brokers) throws InterruptedException {
    var source = new SourceRun(stack, shards, sourceSettings);
    source.prepare();
    try (var events = new EventsProbe(SourceRun.TOPIC, brokers)) {
      source.start();
      report("source, filled log", source.drain(events, events()));
      print("  %,d events of %,d documents", events.countNew(), documents);
    }
  }

  /**
   * Measures the delay of events. The sink is paused while documents are written to the node, so
   * that it uses no CPU.
   */
  private void lags(Stack stack, SinkRun sink, Records records, String brokers)
      throws InterruptedException {
    int count = paced * pacedSeconds;
    try (var events = new EventsProbe(SourceRun.TOPIC, brokers)) {
      events.skip(events());
      var run = new LagRun(stack, events, paced, count, out::println);
      run.run("record", () -> records.writePaced(documents, count, paced));
      sink.pause();
      var mutations = new Mutations(URI.create(stack.settings().nodeUrl()));
      run.run("mutation", () -> mutations.writePaced(count, paced));
    }
  }

  /** Returns the number of events, one for each document in a transaction. */
  private long events() {
    return isUpdating ? 2L * documents : documents;
  }

  private double report(String what, Samples samples) {
    print(
        "%s: %,.0f/s warm, %,.0f/s from cold; CPU %s",
        what, samples.warmRate(), samples.rate(), CpuMeter.text(samples.warmMicros()));
    return samples.warmRate();
  }

  private void print(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
