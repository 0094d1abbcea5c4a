package io.defradb.query;

import static io.defradb.query.RandomFilters.literal;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.acp.Principal;
import io.defradb.db.StoreFixture;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import io.defradb.testing.Seeds;
import io.defradb.v019.Dialect;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Compares the documents that random filters match with the rows that H2 selects. A seed has its
 * own documents. {@code -Dfilters.seeds=400} runs more seeds, {@code -Dfilters.seed=17} one.
 */
@Tag("slow")
class FilterOracleTest {
  private static final int DOCUMENTS = 24;
  private static final int FILTERS = 50;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final StoreFixture node = StoreFixture.inMemory();
  private final GraphqlParser parser = new GraphqlParser();
  private final RequestRunner runner =
      Dialect.newRequestRunner(QueryLimits.DEFAULT, ViewQueries.NONE);

  /** The documents of the collection without indexes, by their field {@code id}. */
  private final List<DocId> docIds = new ArrayList<>();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @Seeds(name = "filters", first = 0, count = 4)
  void givenRandomFilters_whenAppliedByEveryRoute_thenTheyMatchWhatSqlSelects(long seed)
      throws Exception {
    node.addSchema(
        """
        type Plain { id: Int  s: String  n: Int  tags: [String]  j: JSON }
        type Indexed {
          id: Int  s: String @index  n: Int @index  tags: [String] @index  j: JSON @index
        }
        """);
    var random = new Random(seed);
    var filters = new RandomFilters(random);
    try (Connection h2 = DriverManager.getConnection("jdbc:h2:mem:");
        Statement sql = h2.createStatement()) {
      sql.execute(
          """
          CREATE TABLE docs (id INT, s VARCHAR, n INT, has_tags BOOLEAN, has_lines BOOLEAN);
          CREATE TABLE tags (doc INT, v VARCHAR);
          CREATE TABLE lines (doc INT, name VARCHAR, qty INT, height INT)
          """);
      for (int id = 0; id < DOCUMENTS; id++) {
        String input = graphql(document(id, random, filters, sql));
        create("Indexed", input);
        docIds.add(create("Plain", input));
      }
      new OrderMaintainer(node.database(), node.store(), new OrderLimits(1, 1, 1000, 4), () -> {})
          .update();
      comparePages(random, filters, sql);
      for (int i = 0; i < FILTERS; i++) {
        RandomFilters.Both both = filters.ofDocument();
        compare(seed, both.filter(), selected(sql, both.sql()));
      }
    }
  }

  /** Compares pages that begin or end at a DocID, at a part of a DocID, or at a string. */
  private void comparePages(Random random, RandomFilters filters, Statement sql)
      throws SQLException, IOException {
    sql.execute("ALTER TABLE docs ADD doc_id VARCHAR");
    for (int id = 0; id < DOCUMENTS; id++) {
      sql.execute(
          "UPDATE docs SET doc_id = '%s' WHERE id = %s".formatted(docIds.get(id).text(), id));
    }
    for (DocId docId : docIds) {
      String bound =
          random.nextBoolean()
              ? docId.text()
              : docId.text().substring(0, random.nextInt(41)) + filters.nonNullText();
      String direction = random.nextBoolean() ? "ASC" : "DESC";
      comparePage(
          "Plain", "_docID", "doc_id", filters.onTextOrder("doc_id", bound), direction, sql);
      comparePage(
          "Indexed", "s", "s", filters.onTextOrder("s", filters.nonNullText()), direction, sql);
    }
  }

  private void comparePage(
      String collection,
      String field,
      String column,
      RandomFilters.Both bound,
      String direction,
      Statement sql)
      throws SQLException, IOException {
    String request =
        "{%s(filter: %s, order: [{%s: %s}, {id: ASC}], limit: 5) {id}}"
            .formatted(collection, graphql(bound.below(field).filter()), field, direction);
    String page = " ORDER BY STRINGTOUTF8(%s) %s, id LIMIT 5".formatted(column, direction);
    try (Transaction transaction = node.database().begin(true)) {
      assertThat(ids(run(request, Map.of(), transaction)))
          .as(request)
          .isEqualTo(selected(sql, bound.sql() + page));
    }
  }

  private void compare(long seed, Object filter, List<Integer> expected) throws IOException {
    String written = graphql(filter);
    Map<String, List<Integer>> routes =
        Map.of(
            "query", ids("{Plain(filter: " + written + ") {id}}", Map.of()),
            "indexes", ids("{Indexed(filter: " + written + ") {id}}", Map.of()),
            "beside an aggregate",
                ids("{Plain(filter: " + written + ") {id _count(tags: {})}}", Map.of()),
            "variable",
                ids("query($f: IndexedFilterArg) {Indexed(filter: $f) {id}}", Map.of("f", filter)),
            "update",
                ids(
                    "mutation {update_Indexed(filter: "
                        + written
                        + ", input: {s: \"\", n: 9}) {id}}",
                    Map.of()),
            "subscription", subscribed(written),
            "replicator", replicated(filter));
    routes.forEach((route, actual) ->
        assertThat(actual)
            .as("seed %d, %s: %s", seed, route, written)
            .containsExactlyInAnyOrderElementsOf(expected));
  }

  /** Makes a random document, and inserts its rows. Null in JSON is written or left out. */
  private static ObjectNode document(int id, Random random, RandomFilters values, Statement sql)
      throws SQLException {
    String text = values.text();
    Integer number = values.number();
    ObjectNode document = JSON.createObjectNode().put("id", id).put("s", text).put("n", number);
    ObjectNode json = document.putObject("j").put("s", text);
    boolean hasTags = random.nextInt(6) > 0;
    boolean hasLines = random.nextInt(6) > 0;
    sql.execute(
        "INSERT INTO docs VALUES (%s, %s, %s, %s, %s)"
            .formatted(id, literal(text), number, hasTags, hasLines));
    if (hasTags) {
      ArrayNode tags = document.putArray("tags");
      for (int i = random.nextInt(4); i > 0; i--) {
        String tag = values.text();
        tags.add(tag);
        sql.execute("INSERT INTO tags VALUES (%s, %s)".formatted(id, literal(tag)));
      }
    }
    if (hasLines) {
      ArrayNode lines = json.putArray("lines");
      for (int i = random.nextInt(4); i > 0; i--) {
        String name = values.text();
        Integer quantity = values.number();
        Integer height = values.number();
        ObjectNode line = lines.addObject().put("name", name).put("qty", quantity);
        if (height != null) {
          line.putObject("size").put("height", height);
        }
        sql.execute(
            "INSERT INTO lines VALUES (%s, %s, %s, %s)"
                .formatted(id, literal(name), quantity, height));
      }
    }
    return document;
  }

  private static List<Integer> selected(Statement sql, String condition) throws SQLException {
    var ids = new ArrayList<Integer>();
    try (ResultSet rows = sql.executeQuery("SELECT id FROM docs d WHERE " + condition)) {
      while (rows.next()) {
        ids.add(rows.getInt(1));
      }
    }
    return ids;
  }

  /** Returns a value as a GraphQL literal, which is JSON without quotes around keys. */
  private static String graphql(Object value) throws IOException {
    return JSON.writeValueAsString(value).replaceAll("\"(\\w+)\":", "$1:");
  }

  private DocId create(String collection, String input) throws IOException {
    try (Transaction transaction = node.database().begin(false)) {
      String request = "mutation {create_" + collection + "(input: " + input + ") {_docID}}";
      byte[] response = run(request, Map.of(), transaction);
      transaction.commit();
      return new DocId(JSON.readTree(response).findValue("_docID").asText());
    }
  }

  /** Returns the field {@code id} of the documents in the response, and discards all changes. */
  private List<Integer> ids(String request, Map<String, Object> variables) throws IOException {
    try (Transaction transaction = node.database().begin(false)) {
      return ids(run(request, variables, transaction));
    }
  }

  private static List<Integer> ids(byte[] response) throws IOException {
    return JSON.readTree(response).findValuesAsText("id").stream().map(Integer::valueOf).toList();
  }

  private byte[] run(String request, Map<String, Object> variables, Transaction transaction) {
    var json = new JsonWriter();
    new GraphqlExecutor(parser, runner)
        .run(
            new GraphqlRequest(request, "", variables),
            transaction,
            Principal.ANONYMOUS,
            Runnable::run,
            json);
    assertThat(json.toBytes()).asString().as(request).startsWith("{\"data\":{");
    return json.toBytes();
  }

  private List<Integer> subscribed(String filter) throws IOException {
    var ids = new ArrayList<Integer>();
    try (Transaction transaction = node.database().begin(true)) {
      String request = "subscription {Plain(filter: " + filter + ") {id}}";
      var select =
          (Select)
              parser.parse(request, "", Map.of(), transaction.catalog()).asked().fields().get(0);
      for (DocId docId : docIds) {
        var json = new JsonWriter();
        var head = transaction.commits().compositeHeads(docId).orElseThrow().get(0);
        runner.runEvent(select, docId, head, transaction, Principal.ANONYMOUS, json);
        ids.addAll(ids(json.toBytes()));
      }
    }
    return ids;
  }

  /** Applies the filter as replicators and the change feed do. */
  private List<Integer> replicated(Object filter) {
    CollectionVersion collection = node.collection("Plain");
    var ids = new ArrayList<Integer>();
    try (Transaction transaction = node.database().begin(true)) {
      var test =
          new JsonFilters(parser)
              .compile(collection, JSON.valueToTree(filter), transaction.catalog());
      for (int id = 0; id < docIds.size(); id++) {
        StoredDocument document =
            transaction
                .documents(Principal.ANONYMOUS)
                .get(collection, docIds.get(id), false)
                .orElseThrow();
        if (test.predicate().test(name -> document.value(collection.indexOf(name)))) {
          ids.add(id);
        }
      }
    }
    return ids;
  }
}
