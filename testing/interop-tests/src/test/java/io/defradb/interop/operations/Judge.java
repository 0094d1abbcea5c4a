package io.defradb.interop.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Compares the tables with the documents that the node's HTTP API shows to the source.
 *
 * <p>A table must equal the node, with one exception. No snapshot of a filtered or protected
 * collection is complete, so its table keeps the documents that a restore has lost. The judge
 * accepts new rows of this kind only directly after a restore, and only with a warning in the
 * worker's log.
 */
final class Judge {
  private final Stack stack;
  private final Schemas schemas;
  private final Map<Dataset, Set<String>> keptRows = new EnumMap<>(Dataset.class);
  private boolean isRestored;
  private int judgedLogLength;

  /** The number of a table's rows that equal their documents, and the DocIDs of its other rows. */
  record Outcome(int equal, Set<String> surplus) {}

  Judge(Stack stack, Schemas schemas) {
    this.stack = stack;
    this.schemas = schemas;
  }

  /** Notes that the node was restored since the last comparison. */
  void expectLostDocuments() {
    isRestored = true;
  }

  /** Notes that the operator has had all kept rows removed. */
  void expectNoKeptRows() {
    keptRows.clear();
  }

  /** Asserts that the tables have all records of their topics, and no unfinished work. */
  void assertCaughtUp() throws Exception {
    for (Dataset dataset : Dataset.values()) {
      JsonNode position = stack.tables().position(dataset);
      stack.topics().assertRead(dataset, position);
      assertThat(position.path("sweeps")).as("pending sweeps of %s", dataset).isEmpty();
      assertThat(position.path("purged").asLong())
          .as("completed erasures of %s", dataset)
          .isEqualTo(position.at("/erased/count").asLong());
    }
  }

  /** Asserts that Iceberg's Java library, which is the fastest reader, equals the node. */
  void assertEqual() throws Exception {
    assertCaughtUp();
    Map<Dataset, Set<String>> surplus = new EnumMap<>(Dataset.class);
    String log = stack.worker().log();
    for (Dataset dataset : Dataset.values()) {
      Rows table = stack.tables().readByJava(dataset);
      Rows node = readNode(dataset);
      surplus.put(dataset, table.absentFrom(node));
      boolean mayKeep =
          isRestored
              && dataset != Dataset.CUSTOMER
              && warnsOfKeptRows(log.substring(judgedLogLength), dataset);
      assertThat(table.differencesFrom(node, mayKeep ? table.absentFrom(node) : keptRows(dataset)))
          .as("%s", dataset)
          .isEmpty();
    }
    keptRows.putAll(surplus);
    isRestored = false;
    judgedLogLength = log.length();
  }

  /** Asserts that PyIceberg and DuckDB equal the node, after {@link #assertEqual} has passed. */
  Map<Dataset, Outcome> assertOtherReadersEqual() throws Exception {
    Map<Dataset, Outcome> outcomes = new EnumMap<>(Dataset.class);
    for (var table : stack.tables().readByPython().entrySet()) {
      Dataset dataset = table.getKey();
      Rows node = readNode(dataset);
      assertThat(table.getValue()).containsOnlyKeys("PyIceberg", "DuckDB");
      for (var reader : table.getValue().entrySet()) {
        Rows rows = reader.getValue();
        assertThat(rows.differencesFrom(node, keptRows(dataset)))
            .as("%s in %s", dataset, reader.getKey())
            .isEmpty();
        assertThat(rows.absentFrom(node))
            .as("%s in %s", dataset, reader.getKey())
            .isEqualTo(keptRows(dataset));
      }
      outcomes.put(dataset, new Outcome(node.byDocId().size(), keptRows(dataset)));
    }
    System.out.println("  the readers agree: " + outcomes);
    return outcomes;
  }

  /** Asserts that no file of a table has one of these names, whether the table uses it or not. */
  void assertErased(Set<String> names) throws Exception {
    for (Dataset dataset : Dataset.values()) {
      Predicate<String> isStored = stack.tables().readAllFiles(dataset)::contains;
      assertThat(readNode(dataset).byDocId().values())
          .map(it -> it.get("name"))
          .isNotEmpty()
          .allMatch(isStored);
      assertThat(names).as("erased names in %s", dataset).noneMatch(isStored);
    }
  }

  private Set<String> keptRows(Dataset dataset) {
    return keptRows.getOrDefault(dataset, Set.of());
  }

  private static boolean warnsOfKeptRows(String log, Dataset dataset) {
    return Pattern.compile(
            dataset.table()
                + " keeps the rows that the snapshot|"
                + dataset.collection
                + ".* may be gone after")
        .matcher(log)
        .find();
  }

  private Rows readNode(Dataset dataset) throws InterruptedException {
    String filter = "(filter: {level: {_ge: " + Dataset.FILTERED_LEVEL + "}})";
    String query =
        "{ all: %s%s { %s } }"
            .formatted(
                dataset.collection,
                dataset == Dataset.TICKET ? filter : "",
                schemas.selection(dataset));
    List<Map<String, String>> documents = new ArrayList<>();
    for (JsonNode document : stack.node().reader().graphql(query, Map.of()).path("all")) {
      Map<String, String> values = new HashMap<>();
      document.properties().forEach(field -> values.put(field.getKey(), field.getValue().asText()));
      values.computeIfPresent("photo", (field, hex) -> encode(hex));
      documents.add(values);
    }
    return Rows.of(documents);
  }

  private String encode(String hex) {
    return "base64".equals(stack.source().settings().get("binary.handling.mode"))
        ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex))
        : hex;
  }
}
