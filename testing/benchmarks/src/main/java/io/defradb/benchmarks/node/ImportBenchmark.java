package io.defradb.benchmarks.node;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A benchmark of {@code defradb client import} and {@code export} with a small heap. It imports the
 * same rows as CSV and as NDJSON, each into a new node, and prints the rates and CPU times. It
 * requires Linux, and fails if the two nodes export different values.
 *
 * <pre>
 * --program bin/defradb
 * --rows 1000000
 * --heap 32m            of the client
 * --port 19381
 * </pre>
 */
public final class ImportBenchmark {
  private static final String TYPE =
      "type Sale { n: Int item: String price: Float day: DateTime paid: Boolean }";
  private static final double TICKS_PER_SECOND = 100; // USER_HZ of Linux

  private final CommandOptions options;
  private final Path folder;

  /** The times of one command, in seconds. */
  private record Cost(double wall, double clientCpu, double nodeCpu) {}

  private ImportBenchmark(CommandOptions options, Path folder) {
    this.options = options;
    this.folder = folder;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    CommandOptions options =
        CommandOptions.parse(
            arguments,
            Map.of(
                "--program",
                "bin/defradb",
                "--rows",
                "1000000",
                "--heap",
                "32m",
                "--port",
                "19381"));
    Path folder = Files.createTempDirectory("import");
    System.out.println("nodes and files are in " + folder);
    new ImportBenchmark(options, folder).run();
  }

  private void run() throws IOException, InterruptedException {
    writeFiles();
    Cost ndjson = measure("ndjson");
    Cost csv = measure("csv");
    if (Files.mismatch(folder.resolve("from-csv.csv"), folder.resolve("from-ndjson.csv")) >= 0) {
      throw new IOException("the two imports have stored different values");
    }
    System.out.printf(
        Locale.ROOT,
        "CSV has %.2f of the NDJSON rate, and %.2f by CPU time%n",
        ndjson.wall / csv.wall,
        (ndjson.clientCpu + ndjson.nodeCpu) / (csv.clientCpu + csv.nodeCpu));
  }

  private void writeFiles() throws IOException {
    try (Writer csv = Files.newBufferedWriter(folder.resolve("sales.csv"));
        Writer json = Files.newBufferedWriter(folder.resolve("sales.ndjson"))) {
      csv.write("n,item,price,day,paid\n");
      for (int n = 0; n < options.integer("--rows"); n++) {
        Object[] values = {
          n,
          "Item " + Integer.toString(n, 36) + ", large",
          n % 1000 + 0.25,
          "2026-01-" + (10 + n % 20) + "T12:00:00Z",
          n % 3 == 0
        };
        csv.write("%s,\"%s\",%s,%s,%s\n".formatted(values));
        json.write(
            "{\"n\":%s,\"item\":\"%s\",\"price\":%s,\"day\":\"%s\",\"paid\":%s}\n"
                .formatted(values));
      }
    }
  }

  private Cost measure(String format) throws IOException, InterruptedException {
    // Signatures would take most of the time, and hide the cost of the formats.
    String start = " start --rootdir {rootdir} --url 127.0.0.1:{port} --no-p2p --no-signing";
    NodeProcess node =
        NodeProcess.start(
            options.text("--program") + start, folder.resolve(format), options.integer("--port"));
    try {
      client(node, "schema", "add", TYPE);
      Cost cost = client(node, "import", "-c", "Sale", folder + "/sales." + format);
      print("import of " + format, cost);
      print(
          "export as csv",
          client(node, "export", "-c", "Sale", folder + "/from-" + format + ".csv"));
      return cost;
    } finally {
      node.stop();
    }
  }

  private Cost client(NodeProcess node, String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(options.text("--program"), "client"));
    command.addAll(List.of("--url", "127.0.0.1:" + options.integer("--port")));
    command.addAll(List.of(words));
    Path log = folder.resolve("client.log");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("DEFRADB_JAVA_OPTS", "-Xmx" + options.text("--heap"));
    long nodeMicros = node.cpuMicros();
    double clientCpu = cpuOfEndedChildren();
    long begin = System.nanoTime();
    if (builder.start().waitFor() != 0) {
      throw new IOException("the command failed, see " + log);
    }
    return new Cost(
        (System.nanoTime() - begin) / 1e9,
        cpuOfEndedChildren() - clientCpu,
        (node.cpuMicros() - nodeMicros) / 1e6);
  }

  private static double cpuOfEndedChildren() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_SECOND;
  }

  private void print(String name, Cost cost) {
    System.out.printf(
        Locale.ROOT,
        "%s: %.0f rows per second; CPU time of the client %.1f s, of the node %.1f s%n",
        name,
        options.integer("--rows") / cost.wall,
        cost.clientCpu,
        cost.nodeCpu);
  }
}
