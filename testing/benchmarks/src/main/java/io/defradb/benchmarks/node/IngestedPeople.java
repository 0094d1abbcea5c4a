package io.defradb.benchmarks.node;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** Numbered records with five fields, as a sink sends them. */
final class IngestedPeople {
  private static final int BATCH = 500;

  private IngestedPeople() {}

  static String sdl(String collection) {
    return "type " + collection + " { id: String name: String age: Int score: Float sent: Int }";
  }

  /** Returns a record as the input of a mutation. */
  static String input(int n) {
    return ("{" + key(n) + "," + values(n) + "}").replaceAll("\"(\\w+)\":", "$1:");
  }

  /** Creates the documents with the numbers below {@code end}. The numbers are also the offsets. */
  static void ingest(HttpConnection node, String collection, int from, int end) throws IOException {

    String operation = "{\"op\":\"upsert\",\"collection\":\"" + collection + "\",\"offset\":";
    for (int first = from; first < end; first += BATCH) {
      int count = Math.min(BATCH, end - first);
      create(
          node,
          IntStream.range(first, first + count)
              .mapToObj(n ->
                  operation + n + ",\"key\":{" + key(n) + "},\"document\":{" + values(n) + "}}")
              .toList());
    }
  }

  /** Ingests operations, each of which must create a document. */
  static void create(HttpConnection node, List<String> operations) throws IOException {
    String head =
        "{\"position\":{\"sink\":\"s\",\"clusterId\":\"c\",\"topic\":\"t\",\"topicId\":\"t\",\"partition\":0},\"digest\":\"d\",\"operations\":[";
    String response = node.request("POST", "/ingest", head + String.join(",", operations) + "]}");
    if (response.split("\"created\"", -1).length != operations.size() + 1) {
      throw new IOException("not all records were stored: " + response);
    }
  }

  private static String key(int n) {
    return "\"id\":\"person-" + (100_000_000 + n) + "\"";
  }

  private static String values(int n) {
    return "\"name\":\"Name of "
        + Long.toString(n * 31L, 36)
        + "\",\"age\":"
        + n % 100
        + ",\"score\":"
        + (n % 1000 + 0.25)
        + ",\"sent\":0";
  }
}
