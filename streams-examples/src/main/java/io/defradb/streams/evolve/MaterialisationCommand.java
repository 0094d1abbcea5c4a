package io.defradb.streams.evolve;

import io.defradb.streams.run.TableExampleCommand;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.streams.Topology;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code materialisation}, which runs the Kafka Streams example that converts
 * documents of any schema version to rows with fixed columns. Its topology is {@link
 * Materialisation}.
 */
@Command(
    name = "materialisation",
    description = {
      "Write rows with fixed columns from documents of every version of their collection.",
      "Added fields are null in older rows; renamed ones are read by their older names."
    })
public final class MaterialisationCommand extends TableExampleCommand {
  @Option(
      names = "--topic",
      required = true,
      description = "A collection's change events, output.format=envelope.")
  private String events = "";

  @Option(
      names = "--column",
      paramLabel = "NAME[:TYPE][=OLDER|OLDEST]",
      required = true,
      description =
          "A column of the rows: any, string, int, float or boolean. Repeat it for each column.")
  private List<String> columns = new ArrayList<>();

  @Option(
      names = "--rows",
      description = "Receives the rows; should be compacted (default: <topic>.rows).")
  private String rows = "";

  @Override
  protected List<String> subject() {
    return List.of(events, String.join("-", columns), rows);
  }

  @Override
  protected Topology topology() {
    String target = rows.isEmpty() ? events + ".rows" : rows;
    List<Column> shape = columns.stream().map(Column::parse).toList();
    return Materialisation.topology(events, target, shape);
  }
}
