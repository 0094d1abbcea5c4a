package io.defradb.graphql.execution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.graphql.GraphqlParser;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.Dialect;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocIdTemplateTest {
  private static final String MISSING = "bae-12345678-1234-5234-8234-123456789abc";

  /** A comment whose quote keeps a query from having a template. */
  private static final String WITHOUT_TEMPLATE = " # \"";

  private final StoreFixture node = StoreFixture.inMemory();
  private final GraphqlExecutor executor =
      new GraphqlExecutor(
          new GraphqlParser(),
          Dialect.newRequestRunner(
              QueryLimits.of(HeapLimits.ofProcess(), new HeapBudget(1 << 26)), ViewQueries.NONE));
  private List<String> docIds = List.of();

  @BeforeEach
  void createDocuments() {
    node.addSchema(
        "type User { name: String  age: Int  pets: [Pet] }  type Pet { name: String  owner: User }");
    DocId ada = user("Ada", 36);
    DocId bob = user("Bob", 17);
    DocId gone = user("Cy", 50);
    node.update("User", ada, Map.of("age", new Value.Int(37)));
    node.delete("User", gone);
    DocId pet =
        node.create(
            "Pet", Map.of("name", new Value.Text("Rex"), "owner_id", new Value.Text(bob.text())));
    docIds = List.of(ada.text(), bob.text(), gone.text(), pet.text(), MISSING);
  }

  private DocId user(String name, int age) {
    return node.create("User", Map.of("name", new Value.Text(name), "age", new Value.Int(age)));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static GraphqlRequest request(String query) {
    return new GraphqlRequest(query, "", Map.of());
  }

  private String answer(String query) {
    var json = new JsonWriter();
    try (Transaction transaction = node.database().begin(true)) {
      executor.run(request(query), transaction, Principal.ANONYMOUS, Runnable::run, json);
    } catch (DefraException failure) {
      ErrorResponse.write(failure, json);
    }
    return new String(json.toBytes(), UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{ User(docID: ?) { _docID name age } }",
        "query Named { one: User(docID:?, showDeleted: true) { _deleted name __typename } }",
        "{ User(docID: ?) { name pets { name owner { age } } _count(pets: {}) _version { cid } } }",
        "{ User(docID: ?, filter: {age: {_gt: 18}}) { name } }",
        "{ User(docID: ?, offset: 1) { name } }",
        "{ User(docID: ?, order: {age: ASC}, limit: 1) { name } }",
        "{ User(docID: ?, groupBy: [age]) { age _group { name } } }",
        "{ User { name pets(docID: ?) { name } } }",
        "{ User(docID: ?) { name } Pet { name } }",
        "{ ...F } fragment F on Query { User(docID: ?) { name } }",
        "{ ...F ...F } fragment F on Query { User(docID: ?) { name } }",
        "{ User(docID: ?) @skip(if: true) { name } Pet { name } }",
        "query @explain { User(docID: ?) { name } }",
        "query ($all: Boolean = true) { User(docID: ?, showDeleted: $all) { name } }",
        "{ User { name } } # docID: ?\n",
        "{ User(docID: ?) { unknown } }",
        "{ User(docID: ?) { name }",
        "{ User(name: 1, docID: ?) { name } }",
        "{ latestCommits(docID: ?) { cid height fieldName links { name cid } } }",
        "{ _commits(docID: ?, depth: 1) { cid docID fieldName delta } }",
        "{ commits(docID: ?, fieldName: null) { cid } }",
        "{ commits(docID: ?, order: {height: DESC}, limit: 2) { cid } }"
      })
  void givenQueriesThatDifferInTheirDocId_thenEachIsAnsweredAsWithoutATemplate(String form) {
    for (String docId : docIds) {
      String query = form.replace("?", '"' + docId + '"');
      assertThat(DocIdTemplate.of(request(query))).isNotNull();
      assertThat(DocIdTemplate.of(request(query + WITHOUT_TEMPLATE))).isNull();
      assertThat(withoutExcerpt(answer(query)))
          .isEqualTo(withoutExcerpt(answer(query + WITHOUT_TEMPLATE)));
    }
  }

  /** Cuts off the place of a syntax error, whose excerpt shows the comment. */
  private static String withoutExcerpt(String answer) {
    return answer.replaceFirst("(Syntax Error).*", "$1");
  }

  @Test
  void givenATemplateInUse_whenTheSchemaChanges_thenItsQueriesFollow() {
    String query = "{ Toy(docID: \"%s\") { name } }";
    assertThat(answer(query.formatted(MISSING))).contains("Cannot query field");
    node.addSchema("type Toy { name: String }");
    DocId ball = node.create("Toy", Map.of("name", new Value.Text("ball")));
    assertThat(answer(query.formatted(ball.text())))
        .isEqualTo("{\"data\":{\"Toy\":[{\"name\":\"ball\"}]}}");
    assertThat(answer(query.formatted(MISSING))).isEqualTo("{\"data\":{\"Toy\":[]}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{ User { name } }",
        "{ User(docID: \"bae-short\") { name } }",
        "{ User(docID: \"bae-1234567\\\"1234-5234-8234-123456789abc\") { name } }",
        "{ User(docID: [\"" + MISSING + "\"]) { name } }",
        "{ User(filter: {name: {_eq: \"" + MISSING + "\"}}) { name } }",
        "{ User(docID: \"" + MISSING + "\", cid: \"x\") { name } }",
        "mutation { delete_User(docID: \"" + MISSING + "\") { name } }",
        "\"" + MISSING + "\""
      })
  void givenAnotherRequest_thenItHasNoTemplate(String query) {
    assertThat(DocIdTemplate.of(request(query))).isNull();
  }
}
