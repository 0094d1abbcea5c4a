package io.defradb.benchmarks.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.benchmarks.connectors.CountedConnectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A benchmark of complete backups. It prints the rate of writes during a backup, and the size of
 * the next backup after a change of 1% of the documents. It fails if a restored node has other
 * digests or rights, or if a connector loses or doubles a change.
 *
 * <pre>
 * --program bin/defradb
 * --documents 1000000
 * --seconds 30          of each measurement without a backup
 * --port 19381          the first of seven ports
 * </pre>
 */
public final class BackupBenchmark {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BATCH = 100;
  private static final int CONNECTIONS = 16;

  private final String program;
  private final Path folder;
  private final int port;
  private final AtomicLong created = new AtomicLong();

  private BackupBenchmark(String program, Path folder, int port) {
    this.program = program;
    this.folder = folder;
    this.port = port;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--program", "bin/defradb",
                "--documents", "1000000",
                "--seconds", "30",
                "--port", "19381"));
    Path folder = Files.createTempDirectory("backup");
    System.out.println("nodes and backups are in " + folder);
    new BackupBenchmark(options.text("--program"), folder, options.integer("--port"))
        .run(options.integer("--documents"), options.integer("--seconds"));
  }

  private void run(int documents, int seconds) throws IOException, InterruptedException {
    NodeProcess node = start("node", port);
    try (var connectors = new CountedConnectors(folder, port, port + 4)) {
      List<String> sample = fill(node, documents);
      var rights = new ProtectedSample(port);
      rights.create();
      connectors.start();
      JsonNode first = measureWrites(node, seconds);
      connectors.finishRecords();
      measureIncrement(node, sample);
      JsonNode digest = digest(node);
      node.kill();

      long seq = first.path("seq").asLong();
      require(restored("last", "--backup 3"), digest);
      require(restored("first", "--backup 1"), restored("undone", "--backup 3 --as-of " + seq));
      System.out.println("equal digests: the last backup and the node, and two backups at " + seq);

      node = start("first", port);
      System.out.println(rights.check());
      System.out.println(connectors.checkAfterRestore(seq));
    } finally {
      node.stop();
    }
  }

  /** Creates the documents, and returns every hundredth DocID. */
  private List<String> fill(NodeProcess node, int documents) throws IOException {
    Target.define(node, "Person", People.sdl("Person"));
    Map<Long, String> sample = new ConcurrentHashMap<>();
    new LoadGenerator(node, 4)
        .times(
            documents / BATCH,
            BATCH,
            (connection, number) ->
                sample.put(
                    number, JSON.readTree(create(connection, BATCH)).findPath("_docID").asText()));
    return List.copyOf(sample.values());
  }

  private String create(HttpConnection connection, int count) throws IOException {
    long first = created.getAndAdd(count);
    String input =
        LongStream.range(first, first + count)
            .mapToObj(People::input)
            .collect(Collectors.joining(","));
    return connection.graphql("mutation { create_Person(input: [" + input + "]) { _docID } }");
  }

  private JsonNode measureWrites(NodeProcess node, int seconds) throws IOException {
    var load = new LoadGenerator(node, CONNECTIONS);
    LoadGenerator.Operation write = (connection, number) -> create(connection, 1);
    double before = load.forSeconds(seconds, seconds, 1, write).value();
    long written = created.get();
    long begin = System.nanoTime();
    Process backup = backup("create", "node", "--include-keys");
    while (backup.isAlive()) {
      load.forSeconds(0, 0.5, 1, write);
    }
    double elapsed = (System.nanoTime() - begin) / 1e9;
    double during = (created.get() - written) / elapsed;
    double after = load.forSeconds(0, seconds, 1, write).value();
    JsonNode result = result(backup);
    System.out.printf(
        "backup of %d MB in %.1f s; writes per second: %.0f before, %.0f during, %.0f after; ratio %.2f%n",
        result.path("bytes").asLong() / 1_000_000,
        elapsed,
        before,
        during,
        after,
        2 * during / (before + after));
    return result;
  }

  private void measureIncrement(NodeProcess node, List<String> sample) throws IOException {
    result(backup("create", "node", "--rate 0"));
    new LoadGenerator(node, CONNECTIONS)
        .times(
            sample.size(),
            1,
            (connection, number) ->
                connection.graphql(
                    "mutation { update_Person(docID: \"%s\", input: {age: 100}) { age } }"
                        .formatted(sample.get((int) number))));
    JsonNode next = result(backup("create", "node", "--include-keys"));
    System.out.printf(
        "after %d updates, the next backup adds %.1f%%%n",
        sample.size(), 100 * next.path("addedBytes").asDouble() / next.path("bytes").asDouble());
  }

  /**
   * Restores a backup into an empty folder, and returns the digests of its node. The node runs on
   * another port, so that the connectors do not reach it.
   */
  private JsonNode restored(String root, String flags) throws IOException {
    long begin = System.nanoTime();
    JsonNode result = result(backup("restore", root, flags));
    System.out.printf(
        "restore %s: %s in %.1f s%n",
        flags, result.path("documents"), (System.nanoTime() - begin) / 1e9);
    NodeProcess node = start(root, port + 2);
    try {
      return digest(node);
    } finally {
      node.stop();
    }
  }

  private static JsonNode digest(NodeProcess node) throws IOException {
    try (HttpConnection connection = node.connect()) {
      return JSON.readTree(connection.request("GET", "/p2p/digest", ""));
    }
  }

  private static void require(JsonNode actual, JsonNode expected) throws IOException {
    if (!actual.equals(expected)) {
      throw new IOException("the digests differ: " + actual + " and " + expected);
    }
  }

  private NodeProcess start(String root, int httpPort) throws IOException {
    return NodeProcess.start(
        CommandOptions.BUILT_NODE.replace("bin/defradb", program)
            + " --no-mdns --document-acp-type local",
        folder.resolve(root),
        httpPort);
  }

  private Process backup(String command, String root, String flags) throws IOException {
    var words = new ArrayList<>(List.of(program, "backup", command, folder + "/target"));
    words.addAll(List.of("--rootdir", folder + "/" + root, "--url", "127.0.0.1:" + port));
    words.addAll(List.of(flags.split(" ")));
    var builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("DEFRA_KEYRING_SECRET", "benchmark");
    builder.environment().put("DEFRA_BACKUP_PASSPHRASE", "benchmark");
    return builder.start();
  }

  private static JsonNode result(Process command) throws IOException {
    byte[] output = command.getInputStream().readAllBytes();
    if (command.onExit().join().exitValue() != 0) {
      throw new IOException("a backup command failed");
    }
    return JSON.readTree(output);
  }
}
