package io.defradb.streams.conflict;

import io.defradb.streams.run.ExampleCommand;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.streams.Topology;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code conflict-audit}, which runs the Kafka Streams example that reports
 * values lost to concurrent writes. Its topology is {@link ConflictAudit}.
 */
@Command(
    name = "conflict-audit",
    description = {
      "Report conflicts: an event for each value lost to a concurrent edit.",
      "Authors are identified by signatures; conflicts are counted for each two authors and time"
          + " window."
    })
public final class ConflictAuditCommand extends ExampleCommand {
  @Option(
      names = "--topic",
      required = true,
      description = "A collection's commits, output.format=commit.")
  private String commits = "";

  @Option(
      names = "--conflicts",
      description = "Receives the conflicts, by DocID (default: <topic>.conflicts).")
  private String conflicts = "";

  @Option(
      names = "--pairs",
      description = "Receives the counts, by winner>loser (default: <conflicts>.pairs).")
  private String pairs = "";

  @Option(names = "--window", description = "Length of a time window (default: ${DEFAULT-VALUE}).")
  private Duration window = Duration.ofHours(1);

  @Override
  protected List<String> subject() {
    return List.of(commits, window.toString(), conflicts, pairs);
  }

  @Override
  protected Topology topology() {
    String found = conflicts.isEmpty() ? commits + ".conflicts" : conflicts;
    String counts = pairs.isEmpty() ? found + ".pairs" : pairs;
    return ConflictAudit.topology(commits, found, counts, window);
  }
}
