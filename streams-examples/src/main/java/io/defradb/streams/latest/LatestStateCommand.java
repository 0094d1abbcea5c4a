package io.defradb.streams.latest;

import io.defradb.streams.events.DocumentTable;
import io.defradb.streams.query.QueryServerOptions;
import io.defradb.streams.query.QueryableTable;
import io.defradb.streams.run.TableExampleCommand;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.streams.Topology;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code latest-state}, which runs the Kafka Streams example that keeps the
 * newest state of each document and serves it over HTTP. Its topology is {@link LatestState}.
 */
@Command(
    name = "latest-state",
    description = {
      "Maintain a table that equals the collection, with queries over HTTP.",
      "GET /documents/<docID>, /documents?from=&to=&limit=, /count.",
      "Every instance with the same application ID can serve queries for all."
    })
public final class LatestStateCommand extends TableExampleCommand {
  @Mixin private final QueryServerOptions asking = new QueryServerOptions(7070);

  @Option(
      names = "--topic",
      required = true,
      description = "A collection's change events, output.format=envelope.")
  private String events = "";

  @Option(
      names = "--table",
      description = "Receives the current documents; should be compacted (default: <topic>.table).")
  private String table = "";

  @Override
  protected List<String> subject() {
    return List.of(events, table);
  }

  @Override
  protected Topology topology() {
    return LatestState.topology(events, table.isEmpty() ? events + ".table" : table);
  }

  @Override
  protected int run(Topology topology, Properties settings) throws Exception {
    var documents =
        new QueryableTable(LatestState.STORE, "documents", "_docID", DocumentTable::document);
    return asking.await(topology, settings, documents);
  }
}
