package io.defradb.streams.verify;

import io.defradb.dag.CommitCheck;
import io.defradb.streams.run.ExampleCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.streams.Topology;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CLI subcommand {@code commit-verifier}, which runs the Kafka Streams example that raises
 * alarms for forged or missing DefraDB commits. Its topology is {@link CommitVerifier}.
 */
@Command(
    name = "commit-verifier",
    description = {
      "Recompute every CID, link and signature of commits, and write alarms:",
      "for forged or missing commits, and for deleted documents reported as existing."
    })
public final class CommitVerifierCommand extends ExampleCommand {
  @Option(
      names = "--topic",
      required = true,
      description = "A collection's commits, output.format=commit.")
  private String commits = "";

  @Option(names = "--alarms", description = "Receives the alarms (default: <topic>.alarms).")
  private String alarms = "";

  @Option(
      names = "--wait",
      description = "How long a commit's parent may be missing (default: ${DEFAULT-VALUE}).")
  private Duration wait = Duration.ofMinutes(1);

  @Option(
      names = "--unsigned",
      description =
          "Accept unsigned commits. Without signatures only the integrity of their bytes is"
              + " verified.")
  private boolean isUnsignedTaken;

  @Option(
      names = "--signer",
      paramLabel = "DID",
      description = "An accepted signer. Can be repeated (default: any).")
  private Set<String> trusted = new LinkedHashSet<>();

  @Override
  protected List<String> subject() {
    List<String> subject = new ArrayList<>(List.of(commits, alarms));
    subject.add(isUnsignedTaken ? "unsigned" : "");
    subject.addAll(new TreeSet<>(trusted));
    return subject;
  }

  @Override
  protected Topology topology() {
    var check = new CommitCheck(!isUnsignedTaken, trusted);
    String target = alarms.isEmpty() ? commits + ".alarms" : alarms;
    return CommitVerifier.topology(commits, target, check, wait);
  }
}
