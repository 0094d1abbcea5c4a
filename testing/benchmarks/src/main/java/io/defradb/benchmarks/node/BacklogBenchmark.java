package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how fast a replicator delivers ingested documents. Each command starts a pair of nodes.
 * Each pair first warms up with another collection of half the size. The time of Java's compilers
 * is left out of the CPU time.
 */
@Command(
    name = "backlog-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the replication of a backlog between two nodes.")
public final class BacklogBenchmark implements Callable<Integer> {
  @Option(names = "--node", required = true, description = "The command that starts a node.")
  List<String> commands = List.of();

  @Option(names = "--documents", description = "The size of the backlog.")
  int documents = 100_000;

  @Option(
      names = "--outage",
      description =
          "The backlog grows while the receiver is suspended, instead of before the replicator exists.")
  boolean isOutage;

  @Option(names = "--port", description = "The first port; each pair takes four.")
  int port = 19_500;

  @Option(names = "--dir", description = "Where the run leaves a folder with its data and logs.")
  Path parent = Path.of("target");

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BacklogBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(parent), "backlog");
    for (int i = 0; i < commands.size(); i++) {
      Path writer = folder.resolve("writer" + i);
      Path receiver = folder.resolve("receiver" + i);
      try (PeerPair pair = PeerPair.start(commands.get(i), writer, receiver, port + 4 * i)) {
        replicate(pair, "WarmUp", documents, documents / 2);
        System.out.println(replicate(pair, "Person", 2 * documents, documents));
      }
    }
    return 0;
  }

  /** Delivers the people from a number on, and describes the result. */
  private String replicate(PeerPair pair, String collection, int first, int count)
      throws IOException {
    pair.define(collection, IngestedPeople.sdl(collection));
    if (isOutage) {
      pair.replicate(collection);
      NodeProcess.pause(1000); // the replicator finds no existing documents
      pair.receiver().signal("STOP");
    }
    try (HttpConnection writer = pair.writer().connect()) {
      IngestedPeople.ingest(writer, collection, first, first + count);
    }
    long senderMicros = pair.writer().workMicros();
    long receiverMicros = pair.receiver().workMicros();
    long begin = System.nanoTime();
    if (isOutage) {
      pair.receiver().signal("CONT");
    } else {
      pair.replicate(collection);
    }
    if (Replicating.await(pair.receiver(), collection, count) < count) {
      throw new IOException("not all documents have arrived");
    }
    String result =
        String.format(
            Locale.ROOT,
            "%,.0f documents per second; µs of CPU time: sender %.1f, receiver %.1f",
            count * 1e9 / (double) (System.nanoTime() - begin),
            (double) (pair.writer().workMicros() - senderMicros) / count,
            (double) (pair.receiver().workMicros() - receiverMicros) / count);
    pair.stopReplicating(collection);
    return result;
  }
}
