package io.defradb.compare;

import io.defradb.compare.run.Comparison;
import io.defradb.compare.run.Failures;
import io.defradb.compare.run.Repair;
import io.defradb.compare.run.Result;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.Views;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code defradb-compare}. */
@Command(
    name = "defradb-compare",
    sortOptions = false,
    description = {
      "Compares Iceberg tables or a Parquet folder with the nodes of a source connector, by DocID,"
          + " commit and values. Writes may continue meanwhile.",
      "CONFIG is a connector's JSON or properties file, or its URL in Kafka Connect, such as"
          + " http://localhost:8083/connectors/NAME."
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:Every row is right.",
      "1:Rows are missing, stale or surplus.",
      "2:The comparison has failed.",
      "3:No row is known to be wrong, but some rows or hubs cannot be verified."
    })
public final class CompareCommand implements Callable<Integer> {
  private static final int FAILED = Result.Status.FAILED.exitCode();

  @Option(
      names = "--source",
      required = true,
      paramLabel = "CONFIG",
      description = "The source connector, whose nodes, identity, filters and masks are used.")
  String source = "";

  @Option(names = "--iceberg", paramLabel = "CONFIG", description = "The Iceberg connector.")
  @Nullable String iceberg;

  @Option(
      names = "--warehouse",
      paramLabel = "DIR",
      description = "The folder of the Iceberg example. It needs --table.")
  @Nullable Path warehouse;

  @Option(names = "--lake", paramLabel = "DIR", description = "The folder of the Parquet writer.")
  @Nullable Path lake;

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      split = ",",
      description = "The collections (default: all that the source sends to the writer).")
  List<String> collections = new ArrayList<>();

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = "The table or subfolder of a single collection (default: that of its topic).")
  String table = "";

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Replaces a setting of the source, or of the Iceberg connector (iceberg.*).")
  Map<String, String> overrides = new HashMap<>();

  @Option(
      names = "--replacing-feed",
      paramLabel = "ID",
      description = "With --lake, ignore the documents from before this feed.")
  String replacingFeed = "";

  @Option(
      names = "--lost-feeds",
      paramLabel = "ID",
      split = ",",
      description =
          "Feeds of former nodes. Their rows are surplus if the node lacks the documents.")
  Set<String> lostFeeds = new HashSet<>();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description =
          "A row counts as wrong once the table has not caught up further for this time (default:"
              + " 60 and two commit intervals).")
  @Nullable Long waitSeconds;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Fail if the table is still catching up by then (default: ${DEFAULT-VALUE}).")
  long timeoutSeconds = 1800;

  @Option(
      names = "--repair",
      description = "Have the source send the documents of wrong rows again, and verify them.")
  boolean repairs;

  @Option(
      names = "--max-delete-percent",
      paramLabel = "N",
      description =
          "The share of a node's rows that a repair may delete although the node has no trace of"
              + " the documents (default: iceberg.tables.max-sweep-percent, or 50).")
  @Nullable Integer deletePercentMax;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The documents of each kind to list (default: ${DEFAULT-VALUE}).")
  int samplesMax = 20;

  @Option(names = "--json", description = "Print one line of JSON for each run.")
  boolean printsJson;

  @Option(
      names = "--every",
      paramLabel = "SECONDS",
      description = "Repeat the comparison after this pause, and serve metrics.")
  long everySeconds;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "The address of /metrics with --every (default: ${DEFAULT-VALUE}).")
  String listen = "127.0.0.1:9405";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean showsHelp;

  private final PrintWriter out;

  private CompareCommand(PrintWriter out) {
    this.out = out;
  }

  public static void main(String[] arguments) {
    int exitCode = FAILED; // The JVM's own code for an error, 1, would mean that rows differ.
    try {
      exitCode = execute(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments);
    } catch (Error e) {
      System.err.println("Error: " + Failures.describe(e));
    }
    System.exit(exitCode);
  }

  /** Runs the command, and returns its exit code. */
  public static int execute(PrintWriter out, String... arguments) {
    return new CommandLine(new CompareCommand(out))
        .setOut(out)
        .setExecutionExceptionHandler((failure, line, parsed) -> {
          line.getErr().println("Error: " + Failures.describe(failure));
          return FAILED;
        })
        .execute(arguments);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    if (everySeconds == 0) {
      return runAndPrint().status().exitCode();
    }
    Duration pause = Duration.ofSeconds(everySeconds);
    URI address = URI.create("http://" + listen);
    try (var metrics =
        new Metrics(new InetSocketAddress(address.getHost(), address.getPort()), pause)) {
      while (true) {
        metrics.update(runAndPrint(), Instant.now());
        Thread.sleep(pause);
      }
    }
  }

  private void checkOptions() {
    if ((iceberg == null ? 0 : 1) + (warehouse == null ? 0 : 1) + (lake == null ? 0 : 1) != 1) {
      throw new IllegalArgumentException("Give one of --iceberg, --warehouse and --lake");
    }
    if (warehouse != null && table.isEmpty()) {
      throw new IllegalArgumentException("--warehouse needs --table");
    }
    if (lake == null && !replacingFeed.isEmpty()) {
      throw new IllegalArgumentException("--replacing-feed needs --lake");
    }
    long wait = waitSeconds == null ? 0 : waitSeconds;
    long percent = deletePercentMax == null ? 0 : deletePercentMax;
    if (Stream.of(wait, timeoutSeconds, everySeconds, (long) samplesMax, percent)
        .anyMatch(number -> number < 0 || number > Integer.MAX_VALUE)) {
      throw new IllegalArgumentException("Numbers must be between 0 and " + Integer.MAX_VALUE);
    }
  }

  private Report runAndPrint() throws InterruptedException {
    Report report;
    try {
      report = run();
    } catch (IOException | RuntimeException e) {
      report = Report.failed(Failures.describe(e));
    }
    (printsJson ? List.of(report.toJson()) : report.toLines()).forEach(out::println);
    out.flush();
    return report;
  }

  /** Compares all tables. It reads the configurations again, because they can change. */
  private Report run() throws IOException, InterruptedException {
    Map<String, String> config = ConnectorConfig.read(source, overrides(false), repairs);
    var nodes = new Source(config);
    List<String> notes = new ArrayList<>();
    nodes.silentHubs().forEach(hub -> notes.add("The hub " + hub + " does not respond."));
    if (lake != null) {
      notes.add("Only the current documents were compared, and not their history.");
    }
    List<Result> results = new ArrayList<>();
    try (Tables tables = openTables(config)) {
      for (String collection : selectCollections(nodes, tables, notes)) {
        String topic = nodes.settings().topic(collection);
        Comparison.Options options = options(nodes.settings(), tables, topic);
        for (List<Comparison.Node> hubs : nodes.combinations()) {
          results.add(new Comparison(collection, tables.of(topic), hubs, options).run());
        }
      }
    }
    return new Report(results, notes, !nodes.silentHubs().isEmpty(), "");
  }

  private Map<String, String> overrides(boolean areOfIceberg) {
    Map<String, String> selected = new HashMap<>(overrides);
    selected.keySet().removeIf(key -> key.startsWith("iceberg.") != areOfIceberg);
    return selected;
  }

  private Tables openTables(Map<String, String> sourceConfig)
      throws IOException, InterruptedException {
    if (iceberg != null) {
      return Tables.OfConnector.parse(ConnectorConfig.read(iceberg, overrides(true), false), table);
    }
    Path folder = lake == null ? warehouse : lake;
    if (folder == null || !Files.isDirectory(folder)) {
      throw new IOException("There is no folder " + folder);
    }
    return lake == null
        ? new Tables.InWarehouse(folder, table)
        : new Tables.InLake(folder, table, replacingFeed, sourceConfig);
  }

  private Comparison.Options options(SourceSettings settings, Tables tables, String topic) {
    int percent = deletePercentMax == null ? tables.sweepPercentMax(topic) : deletePercentMax;
    String ofSource = settings.omissions().changingTransform();
    return new Comparison.Options(
        waitSeconds == null ? null : Duration.ofSeconds(waitSeconds),
        Duration.ofSeconds(timeoutSeconds),
        samplesMax,
        ofSource.isEmpty() ? tables.transform() : ofSource + " of the source",
        lostFeeds,
        repairs ? new Repair(settings.signals(), percent) : null);
  }

  private List<String> selectCollections(Source nodes, Tables tables, List<String> notes)
      throws IOException, InterruptedException {
    SourceSettings settings = nodes.settings();
    SortedSet<String> known = new TreeSet<>();
    if (collections.isEmpty()) {
      known.addAll(nodes.collections());
      if (table.isEmpty() && !settings.choice().isFixed()) { // The node may have lost collections.
        known.addAll(settings.choice().of(tables.collections(settings::topic)));
      }
    }
    List<String> selected = new ArrayList<>();
    for (String name : collections.isEmpty() ? known : collections) {
      if (!settings.choice().has(name)) {
        throw new IllegalArgumentException("The source connector does not read " + name);
      }
      if (nodes.isView(name)) {
        if (!collections.isEmpty() || settings.choice().isFixed()) {
          throw new IllegalArgumentException(Views.explain(name));
        }
        notes.add(Views.explain(name));
      } else if (collections.isEmpty() && !tables.reads(settings.topic(name))) {
        notes.add(name + " was not compared, because the writer does not read its topic.");
      } else {
        selected.add(name);
      }
    }
    if (selected.isEmpty()) {
      throw new IllegalArgumentException(
          "The writer reads no collection of the source. Name one with --collection and --table");
    }
    if (!table.isEmpty() && selected.size() > 1) {
      throw new IllegalArgumentException("--table needs a single --collection");
    }
    return selected;
  }
}
