package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how fast a replicator delivers ingested documents. Each command starts a pair of nodes.
 * The pairs take turns with a new collection each, and the first half of the turns is a warm-up.
 * The time of Java's compilers is left out of the CPU time.
 */
@Command(
    name = "backlog-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the replication of a backlog between two nodes.")
public final class BacklogBenchmark implements Callable<Integer> {
  private static final int TURNS = 6;

  @Option(names = "--node", required = true, description = "The command that starts a node.")
  List<String> commands = List.of();

  @Option(names = "--documents", description = "The backlog of one turn.")
  int documents = 20_000;

  @Option(
      names = "--outage",
      description =
          "The backlog grows while the receiver is suspended, instead of before the replicator exists.")
  boolean isOutage;

  @Option(names = "--port", description = "The first port; each pair takes four.")
  int port = 19_500;

  @Option(names = "--dir", description = "Where the run leaves a folder with its data and logs.")
  Path parent = Path.of("target");

  /** A pair with its sums over the measured turns. */
  private static final class Measured {
    final PeerPair pair;
    long nanos;
    long senderMicros;
    long receiverMicros;

    Measured(PeerPair pair) {
      this.pair = pair;
    }
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BacklogBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(parent), "backlog");
    List<Measured> all = new ArrayList<>();
    try {
      for (int i = 0; i < commands.size(); i++) {
        Path writer = folder.resolve("writer" + i);
        Path receiver = folder.resolve("receiver" + i);
        all.add(new Measured(PeerPair.start(commands.get(i), writer, receiver, port + 4 * i)));
      }
      for (int turn = 0; turn < TURNS; turn++) {
        for (Measured each : all) {
          replicate(turn < TURNS / 2 ? new Measured(each.pair) : each, turn);
        }
      }
    } finally {
      for (Measured each : all) {
        each.pair.close();
      }
    }
    double count = (double) documents * TURNS / 2;
    for (Measured each : all) {
      System.out.printf(
          Locale.ROOT,
          "%,.0f documents per second; µs of CPU time: sender %.1f, receiver %.1f%n",
          count * 1e9 / (double) each.nanos,
          (double) each.senderMicros / count,
          (double) each.receiverMicros / count);
    }
    return 0;
  }

  private void replicate(Measured sums, int turn) throws IOException {
    PeerPair pair = sums.pair;
    String collection = "Person" + turn;
    pair.define(collection, IngestedPeople.sdl(collection));
    if (isOutage) {
      pair.replicate(collection);
      NodeProcess.pause(1000); // the replicator finds no existing documents
      pair.receiver().signal("STOP");
    }
    try (HttpConnection writer = pair.writer().connect()) {
      IngestedPeople.ingest(writer, collection, turn * documents, (turn + 1) * documents);
    }
    sums.senderMicros -= pair.writer().workMicros();
    sums.receiverMicros -= pair.receiver().workMicros();
    sums.nanos -= System.nanoTime();
    if (isOutage) {
      pair.receiver().signal("CONT");
    } else {
      pair.replicate(collection);
    }
    if (Replicating.await(pair.receiver(), collection, documents) < documents) {
      throw new IOException("not all documents have arrived");
    }
    sums.nanos += System.nanoTime();
    sums.senderMicros += pair.writer().workMicros();
    sums.receiverMicros += pair.receiver().workMicros();
  }
}
