package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.Dialect;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mutations of more documents than their response may contain. */
class LargeMutationTest {
  private static final int DOCUMENTS = 1200;
  private static final int ANSWER_BYTES_MAX = 20_000;

  private final StoreFixture fixture = StoreFixture.inMemory();
  private final GraphqlParser graphqlParser = new GraphqlParser();
  private final RequestRunner runner =
      Dialect.newRequestRunner(new QueryLimits(1 << 20, ANSWER_BYTES_MAX), ViewQueries.NONE);

  @BeforeEach
  void createDocuments() {
    fixture.addSchema("type User { name: String age: Int }");
    try (Transaction transaction = fixture.database().begin(false)) {
      DocumentWriter writer = transaction.writer(Principal.ANONYMOUS);
      for (int i = 0; i < DOCUMENTS; i++) {
        writer.create(users(transaction), Map.of("age", new Value.Int(i)), EncryptionChoice.NONE);
      }
      transaction.commit();
    }
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static CollectionVersion users(Transaction transaction) {
    return transaction.catalog().activeByName("User").orElseThrow();
  }

  private String run(String mutation, Transaction transaction) {
    var out = new JsonWriter();
    runner.run(
        graphqlParser.parse(mutation, "", Map.of(), transaction.catalog()).asked(),
        transaction,
        Principal.ANONYMOUS,
        out);
    return new String(out.toBytes(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete_User", "update_User(input: {name: \"new\"})"})
  void givenAnAnswerThatWouldBeTooLarge_thenItIsRefusedBeforeTheFirstChange(String mutation) {
    try (Transaction transaction = fixture.database().begin(false)) {
      assertThatThrownBy(() -> run("mutation { " + mutation + " { _docID } }", transaction))
          .isInstanceOfSatisfying(
              DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
      transaction.commit();
    }
    assertThat(fixture.documents("User"))
        .hasSize(DOCUMENTS)
        .allSatisfy(document -> assertThat(document).doesNotContainKey("name"));
  }

  @Test
  void givenAnUpdateOutOfItsFilter_whenAllMatch_thenItsResponseIsTooLarge() {
    try (Transaction transaction = fixture.database().begin(false)) {
      String update =
          "mutation { update_User(filter: {name: {_eq: null}}, input: {name: \"new\"}) { _docID } }";
      assertThatThrownBy(() -> run(update, transaction))
          .hasMessageStartingWith("response is too large");
    }
  }
}
