package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A missing variable never makes a mutation change more documents. Serializers omit members without
 * a value or write null for them.
 */
@Tag("slow")
class ForgottenVariablesTest {
  private static final String[] MUTATIONS = {"delete_T(%s) {n}", "update_T(%s, input: {n: 9}) {n}"};
  private static final String ALL = "{\"data\":{\"T\":[{\"n\":1},{\"n\":2},{\"n\":3}]}}";

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    sendRequest(
        node,
        "POST",
        "/api/v0/schema",
        "type T {name: String n: Int tags: [String] l: [Int] j: JSON}");
    graphql(node, "mutation {create_T(input: [{n: 1, name: \\\"a\\\"}, {n: 2}, {n: 3}]) {n}}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String send(String request, String variables) throws Exception {
    String body = "{\"query\":\"" + request + "\",\"variables\":" + variables + "}";
    return sendRequest(node, "POST", "/api/v0/graphql", body).body().strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "$v: TFilterArg         | filter: $v                                   | {}",
        "$v: TFilterArg         | filter: $v                                   | {'v': null}",
        "$v: TFilterArg         | filter: $v                                   | {'v': {}}",
        "$v: TFilterArg         | filter: $v                        | {'v': {'_docID': {}}}",
        "$v: TFilterArg  | filter: $v         | {'v': {'n': {'_gt': 0}, 'name': {}}}",
        "$v: TFilterArg         | filter: $v                        | {'v': {'n': {'_ge': null}}}",
        "$v: TFilterArg         | filter: $v                        | {'v': {'_and': []}}",
        "$v: TFilterArg         | filter: $v                        | {'v': {'_and': [{}]}}",
        "$v: TFilterArg         | filter: $v                        | {'v': {'_and': null}}",
        "$v: TFilterArg         | filter: $v                        | {'v': {'j': {'size': {}}}}",
        "$v: TFilterArg = {}    | filter: $v                                   | {}",
        "$v: TFilterArg = {}    | filter: $v                                   | {'v': null}",
        "$v: [TFilterArg!]      | filter: {_and: $v}                           | {}",
        "$v: [TFilterArg!]      | filter: {_or: $v}                            | {'v': []}",
        "$v: IDOperatorBlock    | filter: {_docID: $v}                         | {}",
        "$v: IDOperatorBlock    | filter: {_docID: $v}                         | {'v': {}}",
        "$v: ID                 | filter: {_docID: {_eq: $v}}                  | {}",
        "$v: ID                 | filter: {_docID: {_eq: $v}}                  | {'v': null}",
        "$v: ID                 | filter: {_and: [{_docID: {_eq: $v}}]}        | {}",
        "$v: ID                 | filter: {_or: [{_docID: {_eq: $v}}, {n: {_gt: 5}}]} | {}",
        "$v: ID                 | filter: {_not: {_docID: {_ne: $v}}}          | {}",
        "$v: [ID!]              | filter: {_docID: {_in: $v}}                  | {}",
        "$v: Int                | filter: {n: {_in: [$v]}}                     | {}",
        "$v: [Int]              | filter: {n: {_nin: $v}}                      | {'v': [null]}",
        "$v: String             | filter: {n: {_gt: 0}, name: {_eq: $v}}       | {}",
        "$v: String             | filter: {tags: {_none: {_eq: $v}}}           | {}",
        "$v: Int                | filter: {j: {size: {_ne: $v}}}               | {}",
        "$v: Int                | filter: {n: {_ge: $v}}                       | {'v': null}",
        "$v: JSON               | filter: {j: {_and: $v}}                      | {'v': []}",
        "$v: JSON               | filter: {j: {size: {_or: $v}}}               | {'v': []}",
        "$v: JSON               | filter: {_alias: {_and: $v}}                 | {'v': []}",
        "$v: JSON               | filter: {_alias: {_and: $v}}                 | {'v': [{}]}",
        "$v: TFilterArg         | filter: $v         | {'v': {'_not': {'_alias': null}}}",
        "$v: [ID]               | docID: $v                                    | {}",
        "$v: [ID]               | docID: $v                                    | {'v': [null]}",
        "$v: ID                 | docID: [$v]                                  | {}",
      })
  void givenAVariableWithoutAValue_whenDocumentsAreChanged_thenItIsRefused(
      String declared, String arguments, String variables) throws Exception {
    for (String mutation : MUTATIONS) {
      String request = "mutation(" + declared + ") {" + mutation.formatted(arguments) + "}";
      assertThat(send(request, variables.replace('\'', '"')))
          .as(request)
          .contains("the variable that chooses the documents of a mutation has")
          .contains("leave out filter and docID")
          .endsWith("Variable: v\"}],\"data\":null}");
    }
    assertThat(graphql(node, "{T(order: {n: ASC}) {n}}")).isEqualTo(ALL);
  }

  /** The filter refers to a selection, which therefore also selects the documents. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "$v: String         | k: _count(tags: {filter: {_eq: $v}}, l: {})             | {}",
        "$v: Int            | k: _count(l: {filter: {_lt: $v}})                         | {}",
        "$v: Int            | ... on T {k: _count(l: {filter: {_lt: $v}})}            | {}",
        "$v: Int            | k: _count(l: {limit: $v})                               | {}",
        "$v: IntFilterArg   | k: _count(l: {filter: $v})                                | {}",
        "$v: IntFilterArg   | k: _count(l: {filter: $v})                      | {'v': {}}",
        "$v: T__l__CountSelector | k: _count(l: $v, tags: {})                    | {}",
      })
  void givenAVariableWithoutAValueBehindAnAlias_whenDocumentsAreChanged_thenItIsRefused(
      String declared, String selections, String variables) throws Exception {
    for (String mutation : MUTATIONS) {
      String request =
          "mutation(" + declared + ") {" + mutation.formatted("filter: {_alias: {k: {_ge: 0}}}");
      assertThat(
              send(request.replace("{n}", "{" + selections + "}}"), variables.replace('\'', '"')))
          .endsWith("Variable: v\"}],\"data\":null}");
    }
    assertThat(graphql(node, "{T(order: {n: ASC}) {n}}")).isEqualTo(ALL);
  }

  @Test
  void givenAnOptionalFilterBehindNoAlias_whenDocumentsAreChanged_thenItIsOfTheAnswer()
      throws Exception {
    String request =
        "mutation($v: IntFilterArg) {delete_T(filter: {n: {_eq: 1}}) {n k: _count(l: {filter: $v})}}";
    assertThat(send(request, "{}")).isEqualTo("{\"data\":{\"delete_T\":[{\"k\":0,\"n\":1}]}}");
  }

  private void storeOrders() throws Exception {
    sendRequest(
        node,
        "POST",
        "/api/v0/schema",
        "type Customer {name: String order: [Order] groupBy: [Gift]} type Order {total: Int"
            + " customer: Customer} type Gift {worth: Int customer: Customer}");
    String created = graphql(node, "mutation {create_Customer(input: {name: \\\"a\\\"}) {_docID}}");
    String id = created.replaceAll(".*(bae-[-0-9a-f]+).*", "$1").strip();
    graphql(
        node, "mutation {create_Order(input: {total: 3, customer: \\\"" + id + "\\\"}) {total}}");
    graphql(
        node, "mutation {create_Gift(input: {worth: 3, customer: \\\"" + id + "\\\"}) {worth}}");
  }

  /** This also applies if the counted list has the name of an argument of other selections. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{k: {_ge: 1}}                | k: _count(order: {filter: {total: {_gt: $v}}})",
        "{k: {_ge: 1}}                | k: _count(groupBy: {filter: {worth: {_gt: $v}}})",
        "{k: {_ge: 1}}                | k: _count(order: {}) order(limit: $v) {total}",
        "{o: {total: {_ge: 1}}}       | o: order(limit: $v) {total}",
        "{o: {total: {_ge: 1}}} | o: order(filter: {_alias: {c: {k: {_ge: 1}}}})"
            + " {total c: customer {k: _count(order: {limit: $v})}}",
        "{o: {c: {k: {_ge: 1}}}}      | o: order {c: customer {k: _count(order: {limit: $v})}}",
        "{o: {customer: {k: {_ge: 1}}}} | o: order {customer {k: _count(order: {limit: $v})}}",
      })
  void givenAVariableWithoutAValueInWhatTheFilterNames_whenDocumentsAreDeleted_thenItIsRefused(
      String aliases, String selections) throws Exception {
    storeOrders();
    String deletion = "delete_Customer(filter: {_alias: " + aliases + "}) {" + selections + "}";
    assertThat(send("mutation($v: Int) {" + deletion + "}", "{}"))
        .endsWith("Variable: v\"}],\"data\":null}");
    assertThat(graphql(node, "{Customer {name}}")).contains("\"a\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{_alias: {n: {_eq: \\\"a\\\"}}} | n: name order {customer {order(limit: $v) {total}}}",
        "{_alias: {n: {_eq: \\\"a\\\"}}} | n: name order(limit: $v) {total}",
        "{_alias: {n: {_eq: \\\"a\\\"}}} | n: name k: _count(order: {limit: $v})",
        "{_alias: {o: {total: {_ge: 1}}}} | name o: order {total customer {order(limit: $v)"
            + " {total}}}",
      })
  void givenAVariableWithoutAValueBesideWhatTheFilterNames_whenDeleted_thenItIsOfTheAnswer(
      String filter, String selections) throws Exception {
    storeOrders();
    String deletion = "delete_Customer(filter: " + filter + ") {" + selections + "}";
    assertThat(send("mutation($v: Int) {" + deletion + "}", "{}")).contains("\"a\"");
    assertThat(graphql(node, "{Customer {name}}")).isEqualTo("{\"data\":{\"Customer\":[]}}");
  }

  @Test
  void givenAVariableWithoutAValue_whenUpserted_thenItIsRefused() throws Exception {
    String request =
        "mutation($v: ID) {upsert_T(filter: {_docID: {_eq: $v}}, create: {n: 4}, update: {n: 9})"
            + " {n}}";
    assertThat(send(request, "{}")).endsWith("Variable: v\"}],\"data\":null}");
    assertThat(graphql(node, "{T(order: {n: ASC}) {n}}")).isEqualTo(ALL);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "              | filter: {name: {_eq: null}}          | {}                               |"
            + " 2",
        "              | filter: {name: null}                 | {}                               |"
            + " 2",
        "              | docID: []                            | {}                               |"
            + " 0",
        "$v: [ID!]    | docID: $v                            | {'v': []}                        |"
            + " 0",
        "$v: [Int]    | filter: {n: {_in: $v}}               | {'v': []}                        |"
            + " 0",
        "$v: Int = 2  | filter: {n: {_le: $v}}               | {}                               |"
            + " 2",
        "$v: TFilterArg | filter: $v                         | {'v': {'name': {'_eq': null}}}   |"
            + " 2",
        "$v: TFilterArg | filter: $v                         | {'v': {'name': null}}            |"
            + " 2",
        "$v: TFilterArg | filter: $v                         | {'v': {'n': {'_in': [1, null]}}} |"
            + " 1",
        "$v: JSON     | filter: {j: {_ne: $v}}               | {'v': {}}                        |"
            + " 3",
        "$v: JSON     | filter: {j: $v}                      | {'v': []}                        |"
            + " 0",
      })
  void givenAConditionThatIsWritten_whenDocumentsAreDeleted_thenItMeansWhatItSays(
      String declared, String arguments, String variables, int deleted) throws Exception {
    String head = declared == null ? "mutation" : "mutation(" + declared + ")";
    String request = head + " {delete_T(" + arguments + ") {_docID}}";
    assertThat(send(request, variables.replace('\'', '"')).split("bae-", -1)).hasSize(deleted + 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``",
        "{}",
        "{'filter': null}",
        "{'filter': ''}",
        "{'filter': ' '}",
        "{'filter': ', '}",
        "{'filter': '# all'}",
        "{'filter': '# all\\n'}",
        "{'filter': '{_docID: {_eq: $id}}'}",
        "{'filter': {'_docID': {}}}",
        "{'filter': {'n': {'_ge': null}}}",
        "{'filter': {'_and': [{}]}}",
      })
  void givenAFilterWithoutACondition_whenSentByRest_thenItIsRefused(String body) throws Exception {
    String json = body.replace('\'', '"');
    String update =
        json.replaceFirst("}$", json.length() > 2 ? ",\"updater\":\"{\\\\\"n\\\\\":9}\"}" : "}");
    for (String path : new String[] {"/api/v0/collections/T", "/api/v0/collections/T/"}) {
      HttpResponse<String> deleted = sendRequest(node, "DELETE", path, json);
      assertThat(deleted.statusCode()).as(deleted.body()).isBetween(400, 404);
      HttpResponse<String> updated = sendRequest(node, "PATCH", path, update);
      assertThat(updated.statusCode()).as(updated.body()).isBetween(400, 404);
    }
    assertThat(graphql(node, "{T(order: {n: ASC}) {n}}")).isEqualTo(ALL);
  }
}
