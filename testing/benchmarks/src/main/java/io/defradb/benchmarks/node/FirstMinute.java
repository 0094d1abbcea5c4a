package io.defradb.benchmarks.node;

import io.defradb.benchmarks.node.Target.Store;
import java.io.IOException;
import java.util.List;

/**
 * A cold-start benchmark that measures a database node's request rates on one connection right
 * after its first start, before JIT compilation.
 */
final class FirstMinute {
  private static final int FIRST_DOCUMENTS = 300;
  private static final int DOCUMENTS = 1_500;
  private static final int READS = 2_000;

  private FirstMinute() {}

  static List<Stage> stages() {
    return List.of(
        new Stage(
            List.of(
                "first.create300",
                "first.create1500",
                "first.next1500",
                "first.get2000",
                "first.then_latest_commits2000"),
            true,
            FirstMinute::measure),
        Stage.of("first.latest_commits2000", FirstMinute::latestCommitsAfterRestart));
  }

  private static void measure(Target target, Stage.Sink out) throws IOException {
    target.erase(Store.WRITTEN);
    NodeProcess node = target.node(Store.WRITTEN);
    Target.define(node, "First", People.sdl("First"));
    long first = target.numbers();
    try (HttpConnection connection = node.connect()) {
      long begin = System.nanoTime();
      create(connection, first, FIRST_DOCUMENTS);
      out.put("first.create300", rate(FIRST_DOCUMENTS, begin));
      long afterFirst = System.nanoTime();
      create(connection, first + FIRST_DOCUMENTS, DOCUMENTS - FIRST_DOCUMENTS);
      out.put("first.create1500", rate(DOCUMENTS, begin));
      create(connection, first + DOCUMENTS, FIRST_DOCUMENTS);
      out.put("first.next1500", rate(DOCUMENTS, afterFirst));
      List<String> ids = Target.docIds(node, "First", DOCUMENTS);
      begin = System.nanoTime();
      for (int i = 0; i < READS; i++) {
        connection.graphql(
            "{ First(docID: \"" + ids.get(i % ids.size()) + "\") { name age points city } }");
      }
      out.put("first.get2000", rate(READS, begin));
      out.put("first.then_latest_commits2000", latestCommits(connection, ids));
    }
    target.stop();
  }

  /** Reads the documents that {@link #measure} created, right after a restart. */
  private static Figure latestCommitsAfterRestart(Target target) throws IOException {
    target.stop();
    NodeProcess node = target.node(Store.WRITTEN);
    List<String> ids = Target.docIds(node, "First", DOCUMENTS);
    try (HttpConnection connection = node.connect()) {
      return latestCommits(connection, ids);
    }
  }

  private static Figure latestCommits(HttpConnection connection, List<String> ids)
      throws IOException {
    long begin = System.nanoTime();
    for (int i = 0; i < READS; i++) {
      connection.graphql(
          "{ latestCommits(docID: \"" + ids.get(i % ids.size()) + "\")" + History.FIELDS + " }");
    }
    return rate(READS, begin);
  }

  private static void create(HttpConnection connection, long first, int count) throws IOException {
    for (long number = first; number < first + count; number++) {
      connection.graphql(
          "mutation { create_First(input: " + People.input(number) + ") { _docID } }");
    }
  }

  private static Figure rate(int operations, long begin) {
    return Figure.of(operations * 1e9 / (System.nanoTime() - begin));
  }
}
