package io.defradb.benchmarks;

import io.defradb.embedded.DocumentCollection;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.EmbeddedTransaction;
import io.defradb.embedded.GraphqlResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Measures ranges and sorted pages in an encrypted embedded database. Arguments: a folder and the
 * number of readings. The first run fills the folder; each later run measures it after a restart.
 */
public final class RangeBenchmark {
  private static final String SDL =
      """
      type Reading @index(includes: [{field: "device"}, {field: "at"}]) {
        device: String  at: DateTime @index  value: Float
      }
      """;
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final int BATCH = 1000;
  private static final int DEVICES = 100;
  private static final int REPETITIONS = 400;

  private RangeBenchmark() {}

  /** Fills or measures a database. */
  public static void main(String[] arguments) {
    int readings = Integer.parseInt(arguments[1]);
    try (EmbeddedDatabase database =
        EmbeddedDatabase.builder()
            .directory(Path.of(arguments[0]))
            .encryptionKey(new byte[32])
            .open()) {
      if (database.collectionNames().isEmpty()) {
        fill(database, readings);
      }
      var random = new Random(1);
      measure(database, "last 100", 100, () -> "order: {at: DESC}, limit: 100");
      measure(database, "range of 1,000", 1000, () -> range(random.nextInt(readings - 1000)));
      measure(
          database,
          "last 100 of a device",
          100,
          () ->
              "filter: {device: {_eq: \"d%s\"}}, order: {at: DESC}, limit: 100"
                  .formatted(random.nextInt(DEVICES)));
      measure(
          database,
          "100 after a DocID",
          100,
          () ->
              "filter: {_docID: {_gt: \"bae-%04x\"}}, order: {_docID: ASC}, limit: 100"
                  .formatted(random.nextInt(0xf000)));
    }
  }

  private static String range(int first) {
    return "filter: {at: {_ge: \"%s\", _lt: \"%s\"}}"
        .formatted(START.plusSeconds(first), START.plusSeconds(first + 1000L));
  }

  private static void fill(EmbeddedDatabase database, int readings) {
    database.addSchema(SDL);
    long began = System.nanoTime();
    for (int first = 0; first < readings; first += BATCH) {
      try (EmbeddedTransaction transaction = database.begin()) {
        DocumentCollection collection = transaction.collection("Reading");
        for (int i = first; i < Math.min(readings, first + BATCH); i++) {
          collection.create(
              Map.of("device", "d" + i % DEVICES, "at", START.plusSeconds(i), "value", i / 8.0));
        }
        transaction.commit();
      }
    }
    System.out.printf(
        Locale.ROOT, "%,.0f writes per second%n", readings * 1e9 / (System.nanoTime() - began));
  }

  private static void measure(
      EmbeddedDatabase database, String name, int results, Supplier<String> arguments) {
    double[] millis = new double[REPETITIONS];
    for (int i = 0; i < millis.length; i++) {
      String query = "{Reading(" + arguments.get() + ") {device at value}}";
      long began = System.nanoTime();
      GraphqlResponse response = database.execute(query);
      millis[i] = (System.nanoTime() - began) / 1e6;
      if (!(response.data().get("Reading") instanceof List<?> rows) || rows.size() != results) {
        throw new IllegalStateException("unexpected response to " + query + ": " + response);
      }
    }
    double first = millis[0];
    Arrays.sort(millis);
    System.out.printf(
        Locale.ROOT, "%s: first %.1f ms, median %.2f ms%n", name, first, millis[millis.length / 2]);
  }
}
