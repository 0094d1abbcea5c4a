package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mutation changes only documents that match its filter, whatever it returns. In queries of the
 * reference an empty condition has no effect if something is computed beside it, and a related
 * document counts only if it is selected. The reference's mutations behave the same way; these do
 * not.
 */
class MutationFiltersTest {
  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    sendRequest(
        node,
        "POST",
        "/api/v0/schema",
        "type A {n: Int l: [Int] j: JSON b: B} type B {m: Int as: [A]}");
    graphql(node, "mutation {create_A(input: [{n: 1}, {n: 2}]) {n}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "_docID: {_in: []},                   n",
    "_docID: {_in: []},                   c: _count(l: {})",
    "_docID: {_in: []},                   b {m}",
    "_not: {_docID: {_nin: []}},                  c: _count(l: {})",
    "'_docID: {_in: []}, n: {_gt: 0}',    c: _count(l: {})",
    "'_and: [{_docID: {_in: []}}]',       c: _count(l: {})"
  })
  void givenAFilterThatNothingPasses_whenDocumentsAreChanged_thenNoneIs(
      String filter, String answer) throws Exception {
    String delete = "delete_A(filter: {" + filter + "}) {" + answer + "}";
    assertThat(graphql(node, "mutation {" + delete + "}"))
        .isEqualTo("{\"data\":{\"delete_A\":[]}}");
    assertThat(graphql(node, "mutation @explain(type: execute) {" + delete + "}"))
        .contains("\"executionSuccess\":true");
    String update = "update_A(filter: {" + filter + "}, input: {n: 9}) {" + answer + "}";
    assertThat(graphql(node, "mutation {" + update + "}"))
        .isEqualTo("{\"data\":{\"update_A\":[]}}");
    assertThat(graphql(node, "mutation @explain(type: execute) {" + update + "}"))
        .contains("\"updates\":0");
    assertThat(graphql(node, "{A(order: {n: ASC}) {n}}"))
        .isEqualTo("{\"data\":{\"A\":[{\"n\":1},{\"n\":2}]}}");
  }

  /** The related document does not match the filter, although the response omits it. */
  @Test
  void givenARelatedDocumentThatIsNotAnswered_whenDocumentsAreChanged_thenItCounts()
      throws Exception {
    graphql(node, "mutation {create_A(input: {n: 3, b: \\\"" + createB() + "\\\"}) {n}}");
    String delete = "delete_A(filter: {_not: {b: {m: {_eq: 1}}}, n: {_eq: 3}})";
    String answer = " {n b(filter: {m: {_eq: 2}}) {m}}";
    assertThat(graphql(node, "mutation @explain(type: execute) {" + delete + answer + "}"))
        .contains("\"executionSuccess\":true");
    assertThat(graphql(node, "mutation {" + delete + answer + "}"))
        .isEqualTo("{\"data\":{\"delete_A\":[]}}");
    assertThat(graphql(node, "{A(order: {n: ASC}) {n}}"))
        .isEqualTo("{\"data\":{\"A\":[{\"n\":1},{\"n\":2},{\"n\":3}]}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'b': {'m': {'_eq': 1}}, '_docID': {'_in': []}}",
        "'{b: {m: {_eq: 1}}, _docID: {_in: []}}'",
        "'{b: {m: {_eq: 1}}, _not: {_docID: {_nin: []}}}'"
      })
  void givenAFilterThatNothingPasses_whenSentByRest_thenNothingChanges(String filter)
      throws Exception {
    graphql(node, "mutation {create_A(input: {n: 3, b: \\\"" + createB() + "\\\"}) {n}}");
    String json = "{\"filter\":" + filter.replace('\'', '"');
    String path = "/api/v0/collections/A";
    assertThat(sendRequest(node, "DELETE", path, json + "}").statusCode()).isEqualTo(200);
    String update = json + ",\"updater\":\"{\\\"n\\\":9}\"}";
    assertThat(sendRequest(node, "PATCH", path, update).statusCode()).isEqualTo(200);
    assertThat(graphql(node, "{A(order: {n: ASC}) {n}}"))
        .isEqualTo("{\"data\":{\"A\":[{\"n\":1},{\"n\":2},{\"n\":3}]}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"_or", "_and"})
  void givenANullListOfConditionsOnJson_whenNegated_thenItIsRejected(String list) throws Exception {
    graphql(node, "mutation {create_A(input: {n: 3, j: {a: 1}}) {n}}");
    String filter = "{_not: {j: {a: {_eq: 1}, " + list + ": null}}, n: {_eq: 3}}";
    String json = filter.replaceAll("(\\w+):", "\"$1\":");
    assertThat(graphql(node, "mutation {delete_A(filter: " + filter + ") {n}}"))
        .contains("has an empty condition");
    String request = "\"mutation($f: AFilterArg) {delete_A(filter: $f) {n}}\"";
    String body = "{\"query\":" + request + ",\"variables\":{\"f\":" + json + "}}";
    assertThat(sendRequest(node, "POST", "/api/v0/graphql", body).body())
        .contains("has an empty condition");
    assertThat(
            sendRequest(node, "DELETE", "/api/v0/collections/A", "{\"filter\":" + json + "}")
                .body())
        .contains("has an empty condition");
  }

  private String createB() throws Exception {
    String answer = graphql(node, "mutation {create_B(input: {m: 1}) {_docID}}");
    return answer.substring(answer.indexOf("bae-"), answer.indexOf("\"}"));
  }
}
