package io.defradb.benchmarks.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command-line options of {@link NodeBenchmark}, the benchmark suite for whole database nodes:
 * which nodes and cases to measure, with how much data and for how long.
 *
 * @param nodes one command, or two to compare; the second one is the baseline
 * @param cases patterns of case names, {@code *} = any characters
 * @param documents size of the largest collection; others have a fraction of it
 * @param seconds duration of a case that measures a rate
 * @param warmup seconds before it that do not count
 * @param rounds number of measurements of a case on each node; the median counts
 * @param data folder of the stores; a loaded store found there is reused
 */
record Settings(
    List<String> nodes,
    List<String> cases,
    long documents,
    double seconds,
    double warmup,
    int rounds,
    int port,
    Path data) {

  static final String USAGE =
      """
      usage: NodeBenchmark --node COMMAND [--node COMMAND] [options]
        --node COMMAND    starts a node with exec; {rootdir}, {port} and {p2p} are replaced.
                          A second command starts the baseline node.
        --cases PATTERNS  names with *, separated by commas (default *)
        --documents N     in the largest collection (default 100000)
        --seconds N       of a case that is measured by rate (default 4)
        --warmup N        seconds before it that do not count (default 5)
        --rounds N        on each node in turn, the median counts (default 3)
        --port N          of the first node; twelve consecutive ports are used (default 21190)
        --data FOLDER     of the stores; a loaded store is used again (default /tmp/defradb-benchmark)
      """;

  static Settings parse(String[] arguments) {
    List<String> nodes = new ArrayList<>();
    List<String> cases = List.of("*");
    long documents = 100_000;
    double seconds = 4;
    double warmup = 5;
    int rounds = 3;
    int port = 21190;
    Path data = Path.of("/tmp/defradb-benchmark");
    for (int i = 0; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length) {
        throw new IllegalArgumentException(arguments[i] + " needs a value");
      }
      String value = arguments[i + 1];
      switch (arguments[i]) {
        case "--node" -> nodes.add(value);
        case "--cases" -> cases = List.of(value.split(","));
        case "--documents" -> documents = Long.parseLong(value);
        case "--seconds" -> seconds = Double.parseDouble(value);
        case "--warmup" -> warmup = Double.parseDouble(value);
        case "--rounds" -> rounds = Integer.parseInt(value);
        case "--port" -> port = Integer.parseInt(value);
        case "--data" -> data = Path.of(value);
        default -> throw new IllegalArgumentException("unknown option " + arguments[i]);
      }
    }
    if (nodes.isEmpty() || nodes.size() > 2) {
      throw new IllegalArgumentException("one or two --node are needed");
    }
    if (documents < 1000) {
      throw new IllegalArgumentException("--documents must be at least 1000");
    }
    return new Settings(
        nodes, cases, documents, seconds, warmup, rounds, port, data.toAbsolutePath());
  }

  boolean isSelected(String name) {
    return cases.stream()
        .anyMatch(pattern -> name.matches(pattern.replace(".", "\\.").replace("*", ".*")));
  }
}
