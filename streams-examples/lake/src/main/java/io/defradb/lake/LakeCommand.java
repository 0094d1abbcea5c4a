package io.defradb.lake;

import io.defradb.connect.consumer.Broker;
import io.defradb.connect.consumer.SweepRule;
import io.defradb.text.ControlCharacters;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code lake} command line, which writes change events from Kafka to a data lake of Parquet
 * files, and queries them with SQL.
 */
@Command(
    name = "lake",
    mixinStandardHelpOptions = true,
    description =
        "Change events of a DefraDB source connector as Parquet files, and SQL over them.",
    subcommands = {LakeCommand.Write.class, LakeCommand.Ask.class, LakeCommand.Documents.class})
public final class LakeCommand {

  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new LakeCommand())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler((failure, line, result) -> {
          line.getErr().println("Error: " + shown(failure.getMessage()));
          return 1;
        });
  }

  /** Returns a message with its line breaks and without terminal control characters. */
  private static String shown(@Nullable String message) {
    return String.valueOf(message)
        .lines()
        .map(ControlCharacters::escape)
        .collect(Collectors.joining("\n"));
  }

  /** Writes the changes of topics until it is stopped. */
  @Command(
      name = "write",
      mixinStandardHelpOptions = true,
      description = "Write the events of all topics with a prefix as Parquet files.")
  static final class Write implements Callable<Integer> {
    @Option(names = "--brokers", required = true, description = "Kafka's address, host:port.")
    String brokers = "";

    @Option(names = "--dir", required = true, description = "The lake's folder.")
    Path folder = Path.of("");

    @Option(
        names = "--prefix",
        description = "The source's topic.prefix (default: ${DEFAULT-VALUE}).")
    String prefix = "defradb";

    @Option(
        names = "--rows",
        description = "Rows per file of a partition (default: ${DEFAULT-VALUE}).")
    long rows = 1_000_000;

    @Option(
        names = "--seconds",
        description =
            "Seconds after which a file with fewer rows is written (default: ${DEFAULT-VALUE}).")
    long seconds = 60;

    @Option(
        names = "--max-sweep-percent",
        description =
            "Share of the documents that a complete snapshot may remove; 0 = all stay (default: ${DEFAULT-VALUE}).")
    int sweepPercentMax = SweepRule.DEFAULT_PERCENT;

    @Option(
        names = "--confirmed-sweeps",
        split = ",",
        description = "Sweeps that may remove any share.")
    Set<String> confirmedSweeps = new HashSet<>();

    @Option(
        names = "--new-columns",
        paramLabel = "COLLECTION.FIELD",
        split = ",",
        description = "Fields that get a further column if their encoding changes.")
    Set<String> newColumns = new HashSet<>();

    @Option(
        names = "--accept-loss",
        description = "Continue past records that a topic has lost, or that cannot be read.")
    boolean acceptsLoss;

    @Override
    public Integer call() throws Exception {
      var isWanted = new AtomicBoolean(true);
      var ended = new CountDownLatch(1);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(
                  () -> {
                    isWanted.set(false);
                    try {
                      ended.await();
                    } catch (InterruptedException e) {
                      Thread.currentThread().interrupt();
                    }
                  },
                  "lake-end"));
      var sweeps =
          new SweepRule(
              sweepPercentMax, confirmedSweeps, acceptsLoss ? "--accept-loss is set" : "");
      var options =
          new WriterOptions(rows, Duration.ofSeconds(seconds), acceptsLoss, sweeps, newColumns);
      try (Connection duck = Lake.memory();
          var broker = new Broker(Map.of("bootstrap.servers", brokers));
          var writer =
              new LakeWriter(
                  LakeWriter.consumer(brokers), broker::endsOf, folder, prefix, options, duck)) {
        writer.run(isWanted::get);
      } finally {
        ended.countDown();
      }
      return 0;
    }
  }

  /** The options of the commands that read a lake. */
  static final class Reading {
    @Option(names = "--dir", required = true, description = "The lake's folder.")
    Path folder = Path.of("");

    @Option(
        names = "--replacing-feed",
        description = "Omit the documents of the feeds before this one.")
    String replacingFeed = "";
  }

  /** Runs one statement. */
  @Command(
      name = "sql",
      mixinStandardHelpOptions = true,
      description =
          "Run one statement: there is a view for each collection, and <collection>_changes for its"
              + " history.")
  static final class Ask implements Callable<Integer> {
    @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @CommandLine.Mixin Reading reading = new Reading();

    @Option(
        names = "--format",
        description =
            "text: values separated by tabs, control characters as \\n or \\u001b; csv: every"
                + " character as it is (default: text).")
    RowFormat format = RowFormat.TEXT;

    @Parameters(paramLabel = "SQL", description = "DuckDB's SQL.")
    String sql = "";

    @Override
    public Integer call() throws Exception {
      PrintWriter out = spec.commandLine().getOut();
      try (Lake lake = Lake.open(reading.folder, reading.replacingFeed)) {
        try {
          lake.query(sql, row -> out.print(format.line(row) + '\n'));
        } finally {
          out.flush();
          lake.notes().forEach(note -> spec.commandLine().getErr().println(shown(note)));
        }
      }
      return 0;
    }
  }

  /** Prints the current documents of a collection. */
  @Command(
      name = "documents",
      mixinStandardHelpOptions = true,
      description = "Print a collection's current documents, one JSON object per line.")
  static final class Documents implements Callable<Integer> {
    @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @CommandLine.Mixin Reading reading = new Reading();

    @Parameters(paramLabel = "COLLECTION", description = "Its name.")
    String collection = "";

    @Override
    public Integer call() throws Exception {
      PrintWriter out = spec.commandLine().getOut();
      try (Lake lake = Lake.open(reading.folder, reading.replacingFeed)) {
        lake.documents(collection, document -> out.println(ControlCharacters.escape(document)));
        lake.notes().forEach(note -> spec.commandLine().getErr().println(shown(note)));
      }
      return 0;
    }
  }
}
