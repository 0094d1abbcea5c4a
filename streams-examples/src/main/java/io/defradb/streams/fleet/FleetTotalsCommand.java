package io.defradb.streams.fleet;

import io.defradb.streams.query.QueryServerOptions;
import io.defradb.streams.query.QueryableTable;
import io.defradb.streams.run.TableExampleCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.streams.Topology;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code fleet-totals}, which runs the Kafka Streams example that sums the
 * counter fields of documents by group. Its topology is {@link FleetTotals}.
 */
@Command(
    name = "fleet-totals",
    description = {
      "Sums of counters over all live documents, by a field: trips and km by region.",
      "The sums stay exact if an instance is killed.",
      "With --port: GET /totals/<group>, /totals?from=&to=&limit=, /count."
    })
public final class FleetTotalsCommand extends TableExampleCommand {
  @Mixin private final QueryServerOptions asking = new QueryServerOptions(0);

  @Option(
      names = "--topic",
      required = true,
      description = "A collection's change events, output.format=envelope.")
  private String events = "";

  @Option(
      names = "--by",
      paramLabel = "FIELD",
      required = true,
      description = "The field to group by, such as region.")
  private String group = "";

  @Option(
      names = "--sum",
      paramLabel = "FIELD",
      split = ",",
      required = true,
      description = "The counters, separated by commas.")
  private List<String> counters = new ArrayList<>();

  @Option(
      names = "--totals",
      description =
          "Receives one row per group, for read_committed; should be compacted (default:"
              + " <topic>.totals).")
  private String totals = "";

  @Override
  protected List<String> subject() {
    return List.of(events, group, String.join("-", counters), totals);
  }

  @Override
  protected Topology topology() {
    String target = totals.isEmpty() ? events + ".totals" : totals;
    return FleetTotals.topology(events, target, group, counters);
  }

  @Override
  protected int run(Topology topology, Properties settings) throws Exception {
    var sums = new QueryableTable(FleetTotals.STORE, "totals", "group", row -> row);
    return asking.await(topology, settings, sums);
  }
}
