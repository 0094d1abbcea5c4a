package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what a document costs in CPU time and on the disk. The nodes take turns, and the first
 * half of the turns of each case is a warm-up. The time of Java's compilers is left out.
 */
@Command(
    name = "store-benchmark",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the CPU time and disk space of a document.")
public final class StoreBenchmark implements Callable<Integer> {
  private static final Pattern CID = Pattern.compile("bafy\\w+");
  private static final int TURNS = 10;
  private static final int READS = 2_000;

  @Option(names = "--node", required = true, description = "The command that starts a node.")
  List<String> commands = List.of();

  @Option(names = "--documents", description = "A multiple of 5,000.")
  int documents = 400_000;

  @Option(names = "--graphql", description = "Create each document by a mutation; do not ingest.")
  boolean isGraphql;

  @Option(names = "--port", description = "The first port; each node takes two.")
  int port = 19_500;

  @Option(names = "--dir", description = "Where the run leaves a folder with its data and logs.")
  Path parent = Path.of("target");

  private final List<NodeProcess> nodes = new ArrayList<>();
  private final Map<String, double[]> figures = new LinkedHashMap<>();

  /** One turn of a node. */
  private interface Turn {
    void run(HttpConnection node, int number) throws IOException;
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new StoreBenchmark()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(parent), "store");
    try {
      start(folder);
      for (NodeProcess node : nodes) {
        try (HttpConnection connection = node.connect()) {
          connection.request("POST", "/schema", IngestedPeople.sdl("Person"));
        }
      }
      measure("write", documents / TURNS, this::write);
      stop();
      start(folder); // which replaces the write-ahead log by table files
      double[] bytes = new double[nodes.size()];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (double) bytes(folder.resolve(i + "/data")) / documents;
      }
      figures.put("bytes on disk", bytes);
      measure(
          "scan",
          documents,
          (node, turn) -> node.graphql("{Person(filter:{score:{_lt:0}}){name}}"));
      measureBlocks();
    } finally {
      stop();
    }
    figures.forEach((name, values) ->
        System.out.println(
            String.format(Locale.ROOT, "%-26s", name)
                + IntStream.range(0, values.length)
                    .mapToObj(i -> String.format(Locale.ROOT, "%10.1f", values[i]))
                    .collect(Collectors.joining())));
    return 0;
  }

  private void start(Path folder) throws IOException {
    for (int i = 0; i < commands.size(); i++) {
      nodes.add(NodeProcess.start(commands.get(i), folder.resolve("" + i), port + 2 * i));
    }
  }

  private void stop() throws IOException {
    while (!nodes.isEmpty()) {
      nodes.removeFirst().stop();
    }
  }

  /** Includes the background work that a node does during the turns of the others. */
  private void measure(String name, int perTurn, Turn turn) throws IOException {
    double[] cpu = new double[nodes.size()];
    double[] elapsed = new double[nodes.size()];
    double count = (double) perTurn * TURNS / 2;
    for (int number = 0; number < TURNS; number++) {
      for (int i = 0; i < nodes.size(); i++) {
        if (number == TURNS / 2) {
          cpu[i] = (double) -nodes.get(i).workMicros();
          elapsed[i] = 0;
        }
        long begin = System.nanoTime();
        try (HttpConnection connection = nodes.get(i).connect()) {
          turn.run(connection, number);
        }
        elapsed[i] += (double) (System.nanoTime() - begin) / 1e3 / count;
      }
    }
    for (int i = 0; i < nodes.size(); i++) {
      cpu[i] = (cpu[i] + (double) nodes.get(i).workMicros()) / count;
    }
    figures.put(name + ", µs of CPU time", cpu);
    figures.put(name + ", µs elapsed", elapsed);
  }

  private void write(HttpConnection node, int turn) throws IOException {
    int from = turn * (documents / TURNS);
    int end = from + documents / TURNS;
    if (!isGraphql) {
      IngestedPeople.ingest(node, "Person", from, end);
      return;
    }
    for (int n = from; n < end; n++) {
      node.graphql("mutation{create_Person(input:" + IngestedPeople.input(n) + "){age}}");
    }
  }

  /** Reads documents by DocID, and field blocks by CID. Each is read once, and has a random age. */
  private void measureBlocks() throws IOException {
    var random = new Random(1);
    Map<Integer, List<String>> docIds = new LinkedHashMap<>();
    Map<Integer, List<String>> blocks = new LinkedHashMap<>();
    for (NodeProcess node : nodes) {
      try (HttpConnection connection = node.connect()) {
        String page =
            "{Person(limit:"
                + Math.min(documents, READS * TURNS)
                + "){_docID _version{links{cid}}}}";
        String[] rows = connection.graphql(page).split("\"bae-", -1);
        docIds.put(
            connection.port(),
            Stream.of(rows).skip(1).map(row -> "bae-" + row.substring(0, 36)).toList());
        List<String> cids =
            CID.matcher(String.join("", rows)).results().map(it -> it.group()).toList();
        blocks.put(
            connection.port(),
            random.ints(READS * TURNS, 0, cids.size()).mapToObj(cids::get).toList());
      }
    }
    measure(
        "get",
        READS,
        (node, turn) -> read(node, turn, "{Person(docID:\"%s\"){name age score}}", docIds));
    measure(
        "block", READS, (node, turn) -> read(node, turn, "{commits(cid:\"%s\"){height}}", blocks));
  }

  private static void read(
      HttpConnection node, int turn, String query, Map<Integer, List<String>> all)
      throws IOException {
    List<String> ids = all.getOrDefault(node.port(), List.of());
    for (int i = turn * READS; i < (turn + 1) * READS; i++) {
      if (node.graphql(query.replace("%s", ids.get(i % ids.size()))).contains("[]")) {
        throw new IOException("nothing was found by " + query);
      }
    }
  }

  private static long bytes(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
