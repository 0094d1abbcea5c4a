package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogKeys;
import io.defradb.db.order.OrderLimits;
import io.defradb.ddl.CollectionEditor;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Random queries return what a scan returns, whatever happened to the documents, the schema and the
 * orders. {@code -Dorders.seeds=200} runs more seeds, {@code -Dorders.seed=17} one.
 */
@Tag("slow")
class IndexOrderModelTest {
  private static final String SDL =
      """
      type Reading @policy
          @index(includes: [{field: "device"}, {field: "at", direction: DESC}])
          @index(includes: [{field: "ok"}, {field: "name"}, {field: "n"}]) {
        id: Int  device: String  at: DateTime @index  n: Int @index  name: String @index
        ok: Boolean @index  x: Float @index(direction: DESC)  y: Float32 @index
      }
      """;
  private static final List<String> FIELDS = List.of("device", "at", "ok", "name", "n", "x", "y");

  private final OrderedNode node = new OrderedNode(new OrderLimits(1, 8, 30_000, 8));
  private final CollectionEditor editor = new CollectionEditor();
  private final Random random = new Random();
  private final List<String> docIds = new ArrayList<>();
  private int nextId;

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "orders", first = 0, count = 2)
  void givenAnyHistory_whenQueried_thenTheResultsAreThoseOfAScan(long seed) {
    random.setSeed(seed);
    node.addSchema(SDL);
    node.write(transaction -> IntStream.range(0, 250).forEach(i -> create(transaction)));
    node.updateOrders();
    for (int round = 0; round < 12; round++) {
      node.write(this::change);
      try (Transaction old = node.begin(true)) {
        node.write(transaction -> {
          change(transaction);
          query(transaction);
        });
        disturb();
        try (Transaction now = node.begin(true)) {
          query(now);
        }
        query(old);
      }
      if (random.nextInt(4) == 0) {
        node.restart();
      }
    }
    node.write(transaction -> editor.remove(transaction, Principal.NODE, List.of("Reading"), true));
    node.updateOrders();
    assertThat(node.orderBytes()).isZero();
  }

  private void disturb() {
    switch (random.nextInt(10)) {
      case 0, 1 -> node.interruptUpdate(random.nextInt(20));
      case 2 -> node.expire(LogKeys.IMAGES);
      case 3 -> node.write(this::replaceIndex);
      case 4 -> node.addSchema("extend type Reading { f" + nextId++ + ": Int }");
      case 5 -> node.write(it -> editor.activate(it, any(it.catalog().all()).versionId()));
      default -> node.updateOrders();
    }
  }

  private void replaceIndex(Transaction transaction) {
    CollectionVersion version = transaction.catalog().requireByName("Reading");
    editor.dropIndex(transaction, version, any(version.indexes()).name());
    var fields =
        fields().stream()
            .map(it -> new IndexDescription.IndexedField(it, random.nextBoolean()))
            .toList();
    editor.createIndex(
        transaction,
        transaction.catalog().requireByName("Reading"),
        new IndexRequest("i" + nextId++, fields, false));
  }

  private void create(Transaction transaction) {
    String request =
        "mutation {create_Reading(input: {id: %s %s}) {_docID}}"
            .formatted(nextId++, values(FIELDS));
    docIds.add(node.run(request, transaction, principal()).replaceAll(".*(\"bae.*\").*", "$1"));
  }

  private void change(Transaction transaction) {
    for (int i = random.nextInt(20); i > 0; i--) {
      String docId = any(random.nextBoolean() ? docIds : docIds.subList(0, 10));
      switch (random.nextInt(6)) {
        case 0, 1 -> create(transaction);
        case 2 -> mutate("delete_Reading(docID: " + any(docIds) + ")", transaction);
        default ->
            mutate(
                "update_Reading(docID: %s, input: {%s})".formatted(docId, values(fields())),
                transaction);
      }
    }
  }

  private void mutate(String field, Transaction transaction) {
    node.run("mutation {" + field + " {id}}", transaction, OrderedNode.ANN);
  }

  private void query(Transaction transaction) {
    for (int i = 0; i < 15; i++) {
      List<String> conditions = new ArrayList<>();
      List<String> order = new ArrayList<>();
      List<String> fields = new ArrayList<>(fields());
      if (random.nextInt(3) == 0) {
        fields.add(random.nextInt(fields.size() + 1), "_docID");
      }
      for (String field : fields) {
        for (int count = random.nextInt(5) / 2; count > 0; count--) {
          conditions.add(condition(field));
        }
        if (random.nextInt(3) > 0) {
          order.add("{%s: %s}".formatted(field, any(List.of("ASC", "DESC"))));
        }
      }
      String filter = conditions.isEmpty() ? "filter: {}" : "filter: {_and: " + conditions + "}";
      String selection =
          switch (random.nextInt(8)) {
            case 0 -> "_sum(Reading: {field: x, %1$s}) _count(Reading: {%1$s})".formatted(filter);
            case 1 ->
                "_min(Reading: {%1$s}) _max(Reading: {%1$s})"
                    .formatted(filter + " field: " + any(List.of("at", "n", "x")));
            case 2 -> "Reading(%s, groupBy: [device]) {device _group {id}}".formatted(filter);
            default ->
                "Reading(%s, order: %s, limit: %s, offset: %s, showDeleted: %s) {id}"
                    .formatted(
                        filter,
                        order,
                        any(List.of("null", "null", "0", "1", "1", "5", "5", "40")),
                        any(List.of(0, 0, 3, 70)),
                        random.nextInt(10) == 0);
          };
      node.check("{" + selection + "}", transaction, principal());
    }
  }

  private String condition(String field) {
    List<String> operators = List.of("_eq", "_eq", "_ne", "_gt", "_ge", "_lt", "_le");
    String operand = value(field);
    String operator =
        any(field.equals("ok") || operand.equals("null") ? operators.subList(0, 3) : operators);
    String condition = "{%s: {%s: %s}}".formatted(field, operator, operand);
    return random.nextInt(10) == 0 ? "{_not: " + condition + "}" : condition;
  }

  /** Returns neighbouring fields, which often are those of an index. */
  private List<String> fields() {
    int first = any(List.of(0, 2, random.nextInt(FIELDS.size())));
    return FIELDS.subList(first, Math.min(FIELDS.size(), first + 1 + random.nextInt(3)));
  }

  private String values(List<String> fields) {
    return fields.stream().map(it -> it + ": " + value(it)).collect(Collectors.joining(" "));
  }

  private String value(String field) {
    int number = random.nextInt(21) - 10;
    if (random.nextInt(8) == 0) {
      return "null";
    }
    return switch (field) {
      case "_docID" -> any(docIds);
      case "device" -> any(List.of("\"a\"", "\"a\"", "\"ab\"", "\"\""));
      case "ok" -> String.valueOf(number > -5);
      case "n" -> String.valueOf(random.nextInt(5) == 0 ? Long.MAX_VALUE + number : number);
      case "x", "y" -> number == 1 ? "-0.0" : String.valueOf(number / 10.0);
      case "at" ->
          "\"%s-01-01T0%s:00:00%s%s\""
              .formatted(
                  any(List.of(1969, 2026)),
                  random.nextInt(6),
                  any(List.of("", ".000000255")),
                  any(List.of("Z", "+02:00")));
      default ->
          '"'
              + "a".repeat(any(List.of(0, 1, 127, 128, 140)))
              + any(List.of("", "b", "\\u0000", "ﬁ", "😀"))
              + '"';
    };
  }

  private Principal principal() {
    return random.nextBoolean() ? OrderedNode.ANN : Principal.ANONYMOUS;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
