package io.defradb.node.reference;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes and descriptions that once differed from the reference, found by random comparison. Every
 * expected text and DocID was returned by the reference (v0.19.0).
 */
class SameWritesTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() {
    node = DefraNode.start(TestNodes.inMemory(root.resolve("node")));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String send(String method, String path, String body) throws Exception {
    return sendRequest(node, method, "/api/v0" + path, body).body().strip();
  }

  @Test
  void givenNegativeZero_whenWrittenInAnyWay_thenItKeepsItsSignAndTheDocId() throws Exception {
    send("POST", "/schema", "type U {x: Int g: [Float] h: Float32 j: JSON d: Float64}");
    String variables = "{\"v\":{\"g\":[-0,-0.0],\"h\":-0,\"d\":2,\"j\":-0}}";
    String create = "mutation($v: UMutationInputArg!) {create_U(input: [$v]) {_docID g h j}}";
    assertThat(
            send(
                "POST",
                "/graphql",
                "{\"query\":\"" + create + "\",\"variables\":" + variables + "}"))
        .isEqualTo(
            "{\"data\":{\"create_U\":[{\"_docID\":\"bae-21fe85cc-b336-5554-a563-2cfcacca9277\"," // The Go node's DocID has only the length of g.
                + "\"g\":[-0,-0],\"h\":-0,\"j\":-0}]}}");
    assertThat(graphql(node, "mutation {create_U(input: {j: {a: -0, b: -0.0}}) {j}}"))
        .contains("{\"a\":0,\"b\":-0}");
    Path file = root.resolve("backup.json");
    Files.writeString(file, "{\"U\":[{\"d\":-0,\"x\":-0}]}");
    send("POST", "/backup/import", "{\"filepath\":\"" + file + "\"}");
    assertThat(graphql(node, "{U(filter: {x: {_eq: 0}}) {d x}}")).contains("{\"d\":-0,\"x\":0}");
  }

  @Test
  void givenAChangeThatAnswersSomeRelated_whenFilteredByThem_thenAllRelatedCount()
      throws Exception {
    send("POST", "/schema", "type A {n: Int b: B} type B {m: Int as: [A]}");
    graphql(node, "mutation {create_B(input: [{m: 1}, {m: 2}]) {m}}");
    String one = "bae-092a459f-5045-5e16-97c3-786ba76942f1";
    String two = "bae-05e7c262-92e7-5d67-b604-cc0339eda63e";
    String input = "[{n: 1, b: \\\"%s\\\"}, {n: 2, b: \\\"%s\\\"}, {n: 3}]".formatted(one, two);
    graphql(node, "mutation {create_A(input: " + input + ") {n}}");
    String related = "filter: {b: {m: {_gt: 0}}}";
    assertThat(
            graphql(
                node,
                "mutation {update_A("
                    + related
                    + ", input: {n: 9}) {n b(filter: {m: {_eq: 2}}) {m}}}"))
        .isEqualTo("{\"data\":{\"update_A\":[{\"b\":{\"m\":2},\"n\":9},{\"b\":null,\"n\":9}]}}");
    assertThat(
            graphql(
                node,
                "mutation {update_A(filter: {_or: [{n: {_ne: 0}}, {b_id: {_eq: null}}]}, input: {n: 7}) {n}}"))
        .isEqualTo("{\"data\":{\"update_A\":[{\"n\":7},{\"n\":7},{\"n\":7}]}}");
    assertThat(
            graphql(node, "mutation {delete_A(" + related + ") {n b(filter: {m: {_eq: 1}}) {m}}}"))
        .isEqualTo("{\"data\":{\"delete_A\":[{\"b\":null,\"n\":7},{\"b\":{\"m\":1},\"n\":7}]}}");
    assertThat(graphql(node, "{A(order: {n: ASC}) {n}}"))
        .isEqualTo("{\"data\":{\"A\":[{\"n\":7}]}}");
  }

  @Test
  void givenAChangeThatAnswersAnAlias_whenFilteredByIt_thenThoseAreChanged() throws Exception {
    send("POST", "/schema", "type A {n: Int l: [Int] v: [Float]}");
    String input = "[{n: 1, l: [1], v: [1, 2]}, {n: 2, l: [1, 2], v: [2, 3]}]";
    graphql(node, "mutation {create_A(input: " + input + ") {n}}");
    String change = "mutation {update_A(filter: {_alias: {%s}}, input: {n: 9}) {n %s}}";
    assertThat(graphql(node, change.formatted("c: {_gt: 1}", "c: _count(l: {})")))
        .isEqualTo("{\"data\":{\"update_A\":[{\"c\":2,\"n\":9}]}}");
    assertThat(
            graphql(node, change.formatted("s: {_lt: 6}", "s: _similarity(v: {vector: [1, 2]})")))
        .isEqualTo("{\"data\":{\"update_A\":[{\"n\":9,\"s\":5}]}}");
    assertThat(graphql(node, change.formatted("c: {_gt: 1}", "c: _similarity(v: {vector: [1]})")))
        .contains("source and vector must be of the same length. Source: 2, Vector: 1");
    assertThat(graphql(node, "mutation {delete_A(filter: {_alias: {m: {_lt: 9}}}) {m: n}}"))
        .isEqualTo("{\"data\":{\"delete_A\":[]}}");
  }

  @Test
  void givenAnUpsertThatCreates_whenOthersMatchThroughIt_thenOnlyItIsAnswered() throws Exception {
    send("POST", "/schema", "type A {n: Int b: B} type B {m: Int as: [A]}");
    graphql(node, "mutation {create_B(input: {m: 1}) {m}}");
    String b = "b: \\\"bae-092a459f-5045-5e16-97c3-786ba76942f1\\\"";
    graphql(node, "mutation {create_A(input: {n: 1, " + b + "}) {n}}");
    String create = "create: {n: 5, " + b + "}, update: {n: 6}) {n}}";
    assertThat(graphql(node, "mutation {upsert_A(filter: {b: {as: {n: {_eq: 5}}}}, " + create))
        .isEqualTo("{\"data\":{\"upsert_A\":[{\"n\":5}]}}");
  }

  @Test
  void givenASizeForRelatedDocuments_whenAdded_thenItIsRefused() throws Exception {
    assertThat(
            send(
                "POST",
                "/schema",
                "type B {a: B l: [B] @constraints(size: 3) n: [Int] @constraints(size: 3)}"))
        .contains("the number of related documents cannot be limited. Place: B.l");
    assertThat(send("POST", "/schema", "type B {a: B l: [B] n: [Int] @constraints(size: 3)}"))
        .containsOnlyOnce("\"Size\":3");
  }

  @Test
  void givenAFilterInJson_whenItComparesWholeFields_thenArraysCountToo() throws Exception {
    send("POST", "/schema", "type T {a: [String!] i: Int}");
    graphql(node, "mutation {create_T(input: [{a: [\\\"x\\\"], i: 1}, {i: 2}]) {i}}");
    assertThat(changed("{\"a\":{\"_eq\":null}}")).isEqualTo(1);
    assertThat(changed("{\"a\":{\"_ne\":null}}")).isEqualTo(1);
    assertThat(changed("{\"i\":2}")).isEqualTo(1);
    assertThat(changed("{\"i\":null}")).isZero();
    assertThat(send("DELETE", "/collections/T", "{\"filter\":{\"a\":{\"_gt\":1}}}"))
        .contains("Unknown field.");
  }

  @Test
  void givenAViewWithSeveralErrors_whenAdded_thenTheQuerysIsReported() throws Exception {
    send("POST", "/schema", "type T {a: Int}");
    String view = "{\"Query\":\"%s {a}\",\"SDL\":\"type V {a: Int}\",\"Transform\":%s}";
    String lens = "{\"Lenses\":[{\"Path\":\"/nope.wasm\"}]}";
    assertThat(send("POST", "/view", view.formatted("Nope", lens))).contains("Cannot query field");
    assertThat(send("POST", "/view", view.formatted("T", lens))).contains("/nope.wasm");
  }

  @Test
  void givenAFileInTheWay_whenExported_thenTheReasonIsTheReferences() throws Exception {
    Path file = Files.writeString(root.resolve("file"), "x");
    assertThat(send("POST", "/backup/export", "{\"filepath\":\"" + file + "/x\"}"))
        .contains("failed to create file: open " + file + "/x.temp: not a directory. Filepath: ");
  }

  private int changed(String filter) throws Exception {
    String body = "{\"filter\":" + filter + ",\"updater\":\"{}\"}";
    String count =
        send("PATCH", "/collections/T", body).replaceFirst("\\{\"Count\":(\\d+).*", "$1");
    return Integer.parseInt(count);
  }
}
