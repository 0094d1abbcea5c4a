package io.defradb.benchmarks.node;

import java.io.IOException;
import java.util.List;

/**
 * A benchmark of a database node's read queries: lookups by document ID, collection scans and index
 * scans.
 */
final class Reading {
  private static final String ALL_FIELDS = " { _docID name age points verified city }";
  private static final int KNOWN_DOCUMENTS = 10_000;

  private Reading() {}

  static List<Stage> stages() {
    String big = BulkLoadBenchmark.BIG;
    return List.of(
        Stage.of("read.get.1conn", target -> get(target, 1)),
        Stage.of("read.get.16conn", target -> get(target, 16)),
        query("read.scan_mid", BulkLoadBenchmark.MID + ALL_FIELDS),
        query("read.scan_big", big + ALL_FIELDS),
        query("read.filter_ge_noindex", big + "(filter: {age: {_ge: 90}})" + ALL_FIELDS),
        query("read.filter_like_noindex", big + "(filter: {name: {_like: \"%77%\"}})" + ALL_FIELDS),
        query("read.order_limit10", big + "(order: {points: DESC}, limit: 10)" + ALL_FIELDS),
        query(
            "read.group_aggregate",
            big + "(groupBy: [city]) { city _count(_group: {}) _avg(_group: {field: points}) }"),
        query("read.count_all", "_count(" + big + ": {})"),
        Stage.of("index.build_big", Reading::buildIndex),
        indexed("read.filter_eq_index", "city", "(filter: {city: {_eq: \"City 42\"}})"),
        indexed("read.filter_range_index", "age", "(filter: {age: {_ge: 98}})"));
  }

  private static Figure get(Target target, int connections) throws IOException {
    NodeProcess node = BulkLoadBenchmark.node(target);
    List<String> docIds = Target.docIds(node, BulkLoadBenchmark.MID, KNOWN_DOCUMENTS);
    return new LoadGenerator(node, connections)
        .forSeconds(
            target.settings().warmup(),
            target.settings().seconds(),
            1,
            (connection, number) ->
                connection.graphql(
                    "{ "
                        + BulkLoadBenchmark.MID
                        + "(docID: \""
                        + docIds.get((int) (number * 7_919 % docIds.size()))
                        + "\")"
                        + ALL_FIELDS
                        + " }"));
  }

  private static Stage query(String name, String query) {
    return Stage.of(name, target -> Repeated.query(target, BulkLoadBenchmark.node(target), query));
  }

  private static Stage indexed(String name, String field, String filter) {
    return Stage.of(
        name,
        target -> {
          NodeProcess node = BulkLoadBenchmark.node(target);
          ensureIndex(node, field);
          return Repeated.query(target, node, BulkLoadBenchmark.BIG + filter + ALL_FIELDS);
        });
  }

  /**
   * Returns the rate of documents per second at which an index is built, after dropping the
   * existing one.
   */
  private static Figure buildIndex(Target target) throws IOException {
    NodeProcess node = BulkLoadBenchmark.node(target);
    double documents = target.settings().documents();
    try (HttpConnection connection = node.connect()) {
      if (hasIndex(connection, "age")) {
        connection.request(
            "DELETE", "/collections/" + BulkLoadBenchmark.BIG + "/indexes/by_age", "");
      }
      long cpu = node.cpuMicros();
      long begin = System.nanoTime();
      createIndex(connection, "age");
      double seconds = (System.nanoTime() - begin) / 1e9;
      return new Figure(documents / seconds, (node.cpuMicros() - cpu) / documents);
    }
  }

  private static void ensureIndex(NodeProcess node, String field) throws IOException {
    try (HttpConnection connection = node.connect()) {
      if (!hasIndex(connection, field)) {
        createIndex(connection, field);
      }
    }
  }

  private static boolean hasIndex(HttpConnection connection, String field) throws IOException {
    return connection
        .request("GET", "/collections/" + BulkLoadBenchmark.BIG + "/indexes", "")
        .contains("\"by_" + field + "\"");
  }

  private static void createIndex(HttpConnection connection, String field) throws IOException {
    connection.request(
        "POST",
        "/collections/" + BulkLoadBenchmark.BIG + "/indexes",
        "{\"Name\":\"by_" + field + "\",\"Fields\":[{\"Name\":\"" + field + "\"}]}");
  }
}
