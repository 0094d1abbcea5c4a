package io.defradb.node.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends decimals as JSON numbers by HTTP. Strings have {@code '} in place of {@code "}. */
class DecimalRoutesTest {
  /** A double would round this to 0.1. */
  private static final String LONG = "0.100000000000000010";

  private static DefraNode node;

  @BeforeAll
  static void start(@TempDir Path root) {
    node = DefraNode.start(TestNodes.inMemory(root));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void givenANumber_whenWrittenByEachRoute_thenItKeepsAllDigits() throws Exception {
    post("/schema", "type T { name: String v: String @decimal }");
    for (String number : List.of(LONG, "100.00", "-12345678901234567890123", "0.000000010")) {
      graphql("mutation { create_T(input: {name: `literal`, v: %s}) { v } }".formatted(number));
      post(
          "/graphql",
          "{'query': 'mutation($v: Decimal) { create_T(input: {v: $v}) { v } }', 'variables': {'v': %s}}"
              .formatted(number));
      post("/collections/T", "{'name': 'REST', 'v': %s}".formatted(number));
      post("/ingest", batch(number));

      assertThat(graphql("{ T(filter: {v: {_eq: %s}}) { v } }".formatted(number)))
          .isEqualTo("{'data':{'T':[%1$s,%1$s,%1$s,%1$s]}}".formatted("{'v':'" + number + "'}"));
    }
    assertThat(post("/ingest", batch("'1,5'"))).contains("a decimal is written in digits");
    assertThat(post("/collections/T", "{'v': 1e5000}")).contains("at most 1000 digits");
  }

  private static String batch(String value) {
    String name = Integer.toHexString(value.hashCode());
    return """
    {'position': {'sink': '%1$s', 'clusterId': 'c', 'topic': 't', 'topicId': 'i', 'partition': 0},
     'operations': [{'op': 'upsert', 'collection': 'T', 'offset': 0, 'key': {'name': '%1$s'},
                     'document': {'v': %2$s}}]}\
    """
        .formatted(name, value);
  }

  @Test
  void givenAViewOverDecimals_thenItsFilterAndItsSumsAreExact() throws Exception {
    post("/schema", "type S { g: Int v: String @decimal }");
    post(
        "/collections/S",
        "[{'g': 1, 'v': %s}, {'g': 1, 'v': 10}, {'g': 2, 'v': 9}, {'g': 2, 'v': 0.1000000000000000001}]"
            .formatted(LONG));
    String view =
        "{'Query': 'S(filter: {v: {_ge: %s}}, groupBy: [g]) { sum: _sum(_group: {field: v}) }', 'SDL': '%s'}";

    assertThat(post("/view", view.formatted(LONG, "type V { sum: Float }")))
        .contains("Returned: Decimal");
    post("/view", view.formatted(LONG, "type V @materialized(if: false) { sum: String @decimal }"));

    assertThat(graphql("{ V(order: {sum: ASC}) { sum } }"))
        .isEqualTo("{'data':{'V':[{'sum':'9'},{'sum':'10.100000000000000010'}]}}");
    assertThat(graphql("{ __type(name: `Decimal`) { kind } }")).contains("SCALAR");
  }

  private static String graphql(String request) throws Exception {
    return post("/graphql", "{'query': '" + request.replace("`", "\\'") + "'}");
  }

  private static String post(String path, String body) throws Exception {
    return TestNodes.sendRequest(node, "POST", "/api/v0" + path, body.replace('\'', '"'))
        .body()
        .strip()
        .replace('"', '\'');
  }
}
