package io.defradb.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A command-line differential fuzzer that sends the same random requests to two DefraDB nodes and
 * reports where their responses differ.
 *
 * <p>For each seed it creates collections, documents, mutations and queries, sends each request to
 * both nodes and compares status and body. Equal seeds create equal requests. It is run on demand
 * and not by the build. Command: {@code java -cp
 * 'testing/benchmarks/target/benchmarks.jar:testing/benchmarks/target/lib/*'
 * io.defradb.benchmarks.compare.NodeComparison --node 'bin/defradb start --store memory
 * --no-keyring --no-p2p --no-signing --rootdir {rootdir} --url 127.0.0.1:{port}' --node '...'}.
 */
public final class NodeComparison {
  private static final int TIME_TRAVELS = 4;
  private static final int SUBSCRIPTIONS = 3;
  private static final int LATER_KEYS = 5000;

  private final Options options;
  private final PrintStream out;
  private final ComparisonCounts counts = new ComparisonCounts();

  private NodeComparison(Options options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  public static void main(String[] arguments) throws IOException {
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException fault) {
      System.err.println(fault.getMessage());
      System.err.print(Options.USAGE);
      System.exit(2);
      return;
    }
    NodeComparison comparison = new NodeComparison(options, System.out);
    comparison.run();
    System.out.println(comparison.counts);
    System.exit(comparison.counts.differing == 0 ? 0 : 1);
  }

  private void run() throws IOException {
    ComparedNodes nodes = ComparedNodes.start(options, out, counts);
    try {
      for (int i = 0; i < options.seeds(); i++) {
        if (i > 0 && (i % options.keep() == 0 || !nodes.isAlive())) {
          nodes.close();
          nodes = ComparedNodes.start(options, out, counts);
        }
        compare(nodes, options.from() + i);
      }
    } finally {
      nodes.close();
    }
  }

  private void compare(ComparedNodes nodes, long seed) {
    Chance chance = new Chance(seed);
    GeneratedCollections collections = GeneratedCollections.of(seed, chance);
    Documents documents = new Documents();
    Filters filters = new Filters(collections, chance, documents);
    Selections selections = new Selections(collections, chance, filters, documents);
    Writes writes = new Writes(collections, chance, selections, documents);
    String name = "seed " + seed;
    long before = counts.differing;
    ComparedNodes.Outcome made =
        nodes.send(name, new GeneratedRequest("POST", "/schema", collections.sdl(), true));
    if (made.isTaken() && write(nodes, name, collections, writes, documents, chance)) {
      GeneratedCollections whole =
          chance.oneIn(4) ? viewed(nodes, name, seed, collections, filters, chance) : collections;
      RandomQueries queries =
          new RandomQueries(whole, chance, new Filters(whole, chance, documents), documents);
      for (int i = 0; i < options.reads(); i++) {
        nodes.send(name + " request " + i, queries.next());
      }
      listen(nodes, name, collections, queries, writes, chance);
      for (int i = 0; i < TIME_TRAVELS && collections.hasEqualCommits(); i++) {
        Type type = chance.pick(collections.types());
        nodes.send(name + " as of", queries.timeTravel(type));
      }
    }
    if (counts.differing > before) {
      out.println(collections.sdl());
    }
  }

  private static void listen(
      ComparedNodes nodes,
      String name,
      GeneratedCollections collections,
      RandomQueries queries,
      Writes writes,
      Chance chance) {
    // With an index the reference finds nothing in the past.
    boolean isComparable = collections.hasEqualCommits() && !collections.isIndexed();
    for (int i = 0; i < SUBSCRIPTIONS && isComparable; i++) {
      Type type = chance.pick(collections.types());
      String asked = queries.selection(type);
      if (Stream.of("docID:", "groupBy:", "offset:").anyMatch(asked::contains)) {
        continue; // the reference ignores these arguments in a subscription
      }
      List<GeneratedRequest> changes =
          IntStream.range(0, 3)
              .mapToObj(it -> writes.whileListening(type, LATER_KEYS + it))
              .toList();
      // A subscription on which the reference fails ends its process.
      if (nodes.send(name + " before", GeneratedRequest.read(asked)).isSame()
          && !nodes.listen(
              name + " listening " + i, GeneratedRequest.read("subscription " + asked), changes)) {
        return;
      }
    }
  }

  /** Adds a view if both nodes accept it. */
  private static GeneratedCollections viewed(
      ComparedNodes nodes,
      String name,
      long seed,
      GeneratedCollections collections,
      Filters filters,
      Chance chance) {
    Views.View view = new Views(collections, chance, filters).of("V" + seed);
    boolean isMade =
        nodes.send(name + " view", view.made()).isTaken()
            && nodes.send(name + " refresh", view.refreshed()).isSame();
    return isMade ? collections.with(view) : collections;
  }

  /**
   * Sends the writes. Returns false if the nodes contain different data afterwards, so that
   * comparing queries is useless.
   */
  private boolean write(
      ComparedNodes nodes,
      String name,
      GeneratedCollections collections,
      Writes writes,
      Documents documents,
      Chance chance) {
    int total = options.documents() * collections.types().size();
    for (int i = 0; i < total; i++) {
      Type type = chance.pick(collections.types());
      GeneratedRequest request = chance.oneIn(20) ? writes.several(i) : writes.create(type, i);
      if (!nodes.send(name + " create " + i, request).isSame()) {
        return false;
      }
      noteDocuments(nodes, type, documents);
    }
    for (int i = 0; i < total / 2; i++) {
      Type type = chance.pick(collections.types());
      if (!nodes.send(name + " change " + i, writes.change(type, i)).isSame()) {
        return false;
      }
    }
    for (Type type : collections.types()) {
      noteDocuments(nodes, type, documents);
      if (!collections.hasEqualCommits()) {
        continue;
      }
      String docId = documents.any(type, chance);
      GeneratedRequest commits =
          GeneratedRequest.read(
              "{commits(docID: \"" + docId + "\") {cid height docID fieldName delta}}");
      ComparedNodes.Outcome known = nodes.send(name + " commits", commits);
      if (!known.isSame()) {
        return false;
      }
      known
          .response()
          .path("data")
          .path("commits")
          .forEach(commit -> documents.addCommit(type, commit.path("cid").asText()));
    }
    return true;
  }

  private static void noteDocuments(ComparedNodes nodes, Type type, Documents documents) {
    JsonNode rows =
        nodes
            .send("documents", GeneratedRequest.read("{" + type.name() + " {_docID}}"))
            .response()
            .path("data")
            .path(type.name());
    rows.forEach(row -> documents.addDocument(type, row.path("_docID").asText()));
  }
}
