package io.defradb.iceberg;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.consumer.Broker;
import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.iceberg.table.FeedRule;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.hadoop.HadoopCatalog;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code iceberg} command line, which writes a collection's change events from Kafka to an
 * Iceberg table, and prints the table's documents.
 */
@Command(
    name = "iceberg",
    mixinStandardHelpOptions = true,
    description =
        "A collection as an Iceberg table, from the change events of a DefraDB source connector.",
    subcommands = {IcebergCommand.Write.class, IcebergCommand.Documents.class})
public final class IcebergCommand {

  public static void main(String[] arguments) {
    var command =
        new CommandLine(new IcebergCommand())
            .setExecutionExceptionHandler((failure, line, result) -> {
              line.getErr().println("Error: " + withFlags(failure));
              return 1;
            });
    System.exit(command.execute(arguments));
  }

  /** Returns the message of a failure, with flags in place of the connector's settings. */
  static String withFlags(Exception failure) {
    return String.valueOf(failure.getMessage()).replace("iceberg.tables.", "--");
  }

  /** The options that select the table. */
  static final class Place {
    @Option(
        names = "--warehouse",
        required = true,
        description = "The catalog's folder; other programs open it as a Hadoop catalog.")
    Path warehouse = Path.of("");

    @Option(names = "--table", required = true, description = "The table, for example lake.users.")
    String table = "";

    HadoopCatalog catalog() {
      Path folder = warehouse.toAbsolutePath().normalize();
      // Hadoop does not decode escapes: the first release created the folder a%20b for "a b".
      Path escaped = Path.of(folder.toUri().getRawPath());
      return new HadoopCatalog(
          DurableFileSystem.configuration(),
          "file:" + (Files.isDirectory(escaped) ? escaped : folder));
    }

    TableFolder open(HadoopCatalog catalog, String topic, FeedRule feeds, SweepRule sweeps) {
      return new TableFolder(catalog, TableIdentifier.parse(table), topic, feeds, sweeps);
    }

    /** Opens the table for reading, without creating it. */
    Table openExisting(HadoopCatalog catalog) {
      if (!catalog.tableExists(TableIdentifier.parse(table))) {
        throw new TableException("There is no table " + table + " in " + warehouse, null);
      }
      return catalog.loadTable(TableIdentifier.parse(table));
    }
  }

  /** Writes the changes of a topic until it is stopped. */
  @Command(
      name = "write",
      mixinStandardHelpOptions = true,
      description = "Write the changes of a topic to a table that equals the collection.")
  static final class Write implements Callable<Integer> {
    @Mixin Place place = new Place();

    @Option(names = "--brokers", required = true, description = "Kafka's address, host:port.")
    String brokers = "";

    @Option(names = "--topic", required = true, description = "The collection's topic.")
    String topic = "";

    @Option(
        names = "--seconds",
        description = "Maximum time between snapshots (default: ${DEFAULT-VALUE}).")
    int seconds = 30;

    @Option(
        names = "--documents",
        description = "Changed documents per snapshot (default: ${DEFAULT-VALUE}).")
    int documents = 100_000;

    @Option(names = "--once", description = "End when the current content of the topic is written.")
    boolean isOnce;

    @Option(
        names = "--keep-former-feeds",
        description =
            "Keep the rows when a new feed begins, like iceberg.tables.keep-former-feeds.")
    boolean keepsFormerFeeds;

    @Option(
        names = "--replacing-feeds",
        split = ",",
        description = "New feeds that remove the former rows, like iceberg.tables.replacing-feeds.")
    Set<String> replacingFeeds = new HashSet<>();

    @Option(
        names = "--max-sweep-percent",
        description =
            "Share of the rows that a complete snapshot may remove, like iceberg.tables.max-sweep-percent (default: ${DEFAULT-VALUE}).")
    int sweepPercentMax = SweepRule.DEFAULT_PERCENT;

    @Option(
        names = "--confirmed-sweeps",
        split = ",",
        description = "Sweeps that may remove any share, like iceberg.tables.confirmed-sweeps.")
    Set<String> confirmedSweeps = new HashSet<>();

    @Option(
        names = "--accept-loss",
        description = "Continue past records that the topic has lost, or that the table rejects.")
    boolean acceptsLoss;

    @Override
    public Integer call() throws IOException {
      var isWanted = new AtomicBoolean(true);
      var ended = new CountDownLatch(1);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> end(isWanted, ended), "iceberg-end"));
      try (HadoopCatalog catalog = place.catalog();
          var broker = new Broker(Map.of("bootstrap.servers", brokers));
          var writer =
              new TableWriter(
                  TableWriter.consumer(brokers),
                  topic,
                  broker.endsOf(topic),
                  place.open(
                      catalog,
                      topic,
                      new FeedRule(keepsFormerFeeds, replacingFeeds),
                      new SweepRule(
                          sweepPercentMax,
                          confirmedSweeps,
                          acceptsLoss ? "--accept-loss is set" : "")),
                  documents,
                  Duration.ofSeconds(seconds),
                  acceptsLoss)) {
        if (isOnce) {
          writer.runOnce();
        } else {
          writer.run(isWanted::get);
        }
      } finally {
        ended.countDown();
      }
      return 0;
    }

    private static void end(AtomicBoolean isWanted, CountDownLatch ended) {
      isWanted.set(false);
      try {
        ended.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Prints the table's rows. */
  @Command(
      name = "documents",
      mixinStandardHelpOptions = true,
      description = "Print the current documents, one JSON object per line.")
  static final class Documents implements Callable<Integer> {
    @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin Place place = new Place();

    @Override
    public Integer call() throws IOException {
      try (HadoopCatalog catalog = place.catalog()) {
        for (ObjectNode document : TableDocuments.of(place.openExisting(catalog))) {
          spec.commandLine().getOut().println(ControlCharacters.escape(document.toString()));
        }
      }
      return 0;
    }
  }
}
