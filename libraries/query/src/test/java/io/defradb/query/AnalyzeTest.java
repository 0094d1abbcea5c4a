package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.order.OrderLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks {@code @explain(type: analyze)}, whose trees are printed as {@code operator:rows(…)}. */
class AnalyzeTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String RANGE = "{ _count(T: {filter: {n: {_lt: 5}}}) }";
  private static final String TOP = "{ T(order: {n: DESC}, limit: 2) { n } }";

  private final OrderedNode node = new OrderedNode(new OrderLimits(1, 8, 30_000, 8));

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void givenAnIndex_thenTheAnalysisShowsWhetherItWasReallyRead() throws IOException {
    node.addSchema("type T { n: Int @index(name: \"by_n\") m: Int }");
    node.mutate(create(200, i -> "n: " + i + ", m: " + i % 2));
    // A transaction that can write does not wait for the first build of an order.
    try (Transaction writing = node.begin(false)) {
      JsonNode early =
          JSON.readTree(
              node.run("query @explain(type: analyze) " + RANGE, writing, OrderedNode.ANN));
      assertThat(print(early.findValue("fields")))
          .isEqualTo("field(aggregate(filter:5(scan:200)))");
      assertThat(early.findValue("indexSkipped").asText()).contains("not available");
      JsonNode top =
          JSON.readTree(node.run("query @explain(type: analyze) " + TOP, writing, OrderedNode.ANN));
      assertThat(print(top.findValue("fields"))).isEqualTo("field(limit:2(sort:2(scan:200)))");
    }

    assertThat(tree(RANGE)).isEqualTo("field(aggregate(filter:5(indexRange:5)))");
    assertThat(analyze(RANGE).findValuesAsText("index")).containsExactly("by_n");
    assertThat(tree(TOP)).isEqualTo("field(limit:2(indexOrder:2))");
    assertThat(analyze(TOP).findValue("documentsRead").longValue()).isEqualTo(node.check(TOP));
    assertThat(tree("{ T(filter: {n: {_eq: 7}}) { n } }"))
        .isEqualTo("field(filter:1(indexLookup:1))");
    String wide = "{ _count(T: {filter: {n: {_gt: 5}}}) }";
    assertThat(tree(wide)).isEqualTo("field(aggregate(filter:194(scan:200)))");
    assertThat(analyze(wide).findValue("indexSkipped").asText()).contains("slower");
    assertThat(tree("{ T(order: {n: ASC}, filter: {m: {_eq: 2}}, limit: 1) { n } }"))
        .isEqualTo("field(limit:0(indexOrder:0(sort:0(filter:0(scan:200)))))");
  }

  @Test
  void givenJoinsAndAggregates_thenRowsAreTotalsAndTimesIncludeTheInputs() throws IOException {
    node.addSchema("type O { n: Int ts: [T] } type T { n: Int o: O }");
    node.mutate("create_O(input: [{n: 1}, {n: 2}]) { n }");
    String owner = run("{ O { _docID } }", OrderedNode.ANN).findValue("_docID").toString();
    node.mutate(create(6, i -> "n: " + i + ", o: " + owner));
    String request = "{ O { ts(filter: {n: {_gt: 1}}) { o { n } } _sum(ts: {field: n}) } }";

    JsonNode analysis = analyze(request);

    assertThat(tree(request))
        .isEqualTo("field(scan:2 aggregate(indexJoin:6) filter:4(indexJoin:6) docIdJoin:4)");
    assertThat(analysis.at("/fields/0/inputs").findValuesAsText("loops"))
        .containsExactly("2", "2", "2", "2", "4");
    assertThat(analysis.get("bytes").intValue())
        .isEqualTo(run(request, OrderedNode.ANN).get("O").toString().length());
    List<Double> times =
        List.of("", "/fields/0", "/fields/0/inputs/2", "/fields/0/inputs/2/inputs/0").stream()
            .map(path -> analysis.at(path + "/millis").doubleValue())
            .toList();
    assertThat(times).isSortedAccordingTo((a, b) -> Double.compare(b, a)).allMatch(it -> it > 0);
    assertThat(tree("{ _count(T: {}) T(groupBy: [n]) { n } commits(limit: 1) { cid } }"))
        .isEqualTo("field(aggregate(countKeys)) field(group:6(scan:6)) field(limit:1(commits:1))");
  }

  @Test
  void givenAMutation_thenItRunsAndShowsHowItFoundItsDocuments() throws IOException {
    node.addSchema("type T { n: Int }");
    node.mutate(create(3, i -> "n: " + i));
    var result = new StringBuilder();

    node.write(transaction ->
        result.append(
            node.run(
                "mutation @explain(type: analyze) { delete_T(filter: {n: {_gt: 0}}) { n } }",
                transaction,
                OrderedNode.ANN)));

    assertThat(print(JSON.readTree(result.toString()).at("/explain/fields")))
        .isEqualTo("field(write:2(filter:2(scan:3)) docIdLookup:2)");
    assertThat(tree("{ T { n } }")).isEqualTo("field(scan:1)");
  }

  @Test
  void givenHiddenDocuments_whenTheyChangeThePlan_thenTheAnalysisStaysEqual() throws IOException {
    node.addSchema("type T @policy { n: Int @index(name: \"by_n\") m: Int @index }");
    node.write(transaction ->
        node.run(
            "mutation {" + create(100, i -> "m: 1, n: " + i) + "}",
            transaction,
            Principal.ANONYMOUS));
    node.updateOrders();
    List<String> requests =
        List.of(
            RANGE,
            TOP,
            "{ T(filter: {n: {_lt: 5}}) { n } }",
            "{ T(filter: {n: {_eq: 3}}, order: {m: ASC}) { n } }",
            "{ T(filter: {n: {_eq: 3}, m: {_gt: 0}}) { _version { height } } }",
            "{ _count(T: {}) _max(T: {field: n}) }",
            "{ commits { height } }");
    List<JsonNode> before = new ArrayList<>();
    for (String request : requests) {
      before.add(analyze(request, Principal.ANONYMOUS));
    }
    assertThat(tree(RANGE, Principal.NODE)).contains("indexRange");

    node.mutate(create(200, i -> "n: 3, m: " + (2 + i)));
    node.updateOrders();

    assertThat(tree(RANGE, Principal.NODE)).contains("scan");
    for (int i = 0; i < requests.size(); i++) {
      assertThat(analyze(requests.get(i), Principal.ANONYMOUS).toString())
          .isEqualTo(before.get(i).toString())
          .doesNotContain("millis");
    }
    assertThat(tree(RANGE, Principal.ANONYMOUS)).isEqualTo("field(aggregate(indexSearch:5))");
    assertThat(before.get(0).findValuesAsText("candidates")).containsExactly("by_n");
  }

  @Test
  void givenMoreOperatorsThanAreRecorded_thenTheAnalysisSaysSo() throws IOException {
    node.addSchema("type T { n: Int }");
    String fields =
        IntStream.range(0, 600).mapToObj(i -> "a" + i + ": T { n }").collect(Collectors.joining());

    JsonNode analysis = analyze("{" + fields + "}");

    assertThat(analysis.get("truncated").booleanValue()).isTrue();
    assertThat(analysis.findValues("operator")).hasSize(1000);
  }

  private static String create(int count, IntFunction<String> fields) {
    return IntStream.range(0, count)
        .mapToObj(fields)
        .collect(Collectors.joining("}, {", "create_T(input: [{", "}]) { n }"));
  }

  private String tree(String request) throws IOException {
    return tree(request, OrderedNode.ANN);
  }

  private String tree(String request, Principal principal) throws IOException {
    return print(analyze(request, principal).get("fields"));
  }

  private static String print(JsonNode steps) {
    List<String> texts = new ArrayList<>();
    for (JsonNode step : steps) {
      texts.add(
          step.get("operator").asText()
              + (step.has("rows") ? ":" + step.get("rows") : "")
              + (step.has("inputs") ? "(" + print(step.get("inputs")) + ")" : ""));
    }
    return String.join(" ", texts);
  }

  private JsonNode analyze(String request) throws IOException {
    return analyze(request, OrderedNode.ANN);
  }

  private JsonNode analyze(String request, Principal principal) throws IOException {
    return run("query @explain(type: analyze) " + request, principal).get("explain");
  }

  private JsonNode run(String request, Principal principal) throws IOException {
    try (Transaction transaction = node.begin(true)) {
      return JSON.readTree(node.run(request, transaction, principal));
    }
  }
}
