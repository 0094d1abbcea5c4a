package io.defradb.streams.enrich;

import io.defradb.streams.run.TableExampleCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.streams.Topology;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code enrichment}, which runs the Kafka Streams example that adds data from
 * another system's topic to DefraDB documents. Its topology is {@link Enrichment}.
 */
@Command(
    name = "enrichment",
    description = {
      "Complete documents with values of another system's topic.",
      "The sink connector takes its output: primary.key.mode=docid, insert.mode=update."
    })
public final class EnrichmentCommand extends TableExampleCommand {
  @Option(
      names = "--topic",
      required = true,
      description = "A collection's change events, output.format=envelope.")
  private String events = "";

  @Option(
      names = "--reference",
      required = true,
      description = "The other system's topic: strings as keys, JSON rows, null for deleted ones.")
  private String reference = "";

  @Option(
      names = "--on",
      paramLabel = "FIELD",
      required = true,
      description = "The document's field with the other topic's key.")
  private String foreignKey = "";

  @Option(
      names = "--copy",
      paramLabel = "FROM=TO",
      split = ",",
      required = true,
      description = "Fields of the row to fields of the document, separated by commas.")
  private Map<String, String> fields = new LinkedHashMap<>();

  @Option(names = "--updates", description = "Receives the updates (default: <topic>.updates).")
  private String updates = "";

  @Override
  protected List<String> subject() {
    List<String> subject = new ArrayList<>(List.of(events, reference, foreignKey));
    fields.forEach((from, to) -> subject.add(from + "." + to));
    subject.add(updates);
    return subject;
  }

  @Override
  protected Topology topology() {
    String target = updates.isEmpty() ? events + ".updates" : updates;
    return Enrichment.topology(events, reference, target, foreignKey, fields);
  }
}
