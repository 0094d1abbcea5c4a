package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedTransactionTest {
  private EmbeddedDatabase database;
  private DocumentCollection accounts;
  private String account;

  @BeforeEach
  void open() {
    database = EmbeddedDatabase.builder().open();
    database.addSchema("type Account { owner: String @index(unique: true)  cents: Int }");
    accounts = database.collection("Account");
    account = accounts.create(Map.of("owner", "Grace", "cents", 500));
  }

  @AfterEach
  void close() {
    database.close();
  }

  private long cents(DatabaseSession session) {
    return (Long) session.collection("Account").get(account).orElseThrow().get("cents");
  }

  @Test
  void givenSeveralRequests_whenTheyAreCommitted_thenOthersSeeThemTogether() {
    try (EmbeddedTransaction transaction = database.begin()) {
      transaction.collection("Account").update(account, Map.of("cents", 200));
      transaction.execute(
          "mutation { create_Account(input: [{owner: \"Alan\", cents: 300}]) { cents } }");
      assertThat(cents(transaction)).isEqualTo(200);
      assertThat(cents(database)).isEqualTo(500);

      transaction.commit();
    }
    assertThat(cents(database)).isEqualTo(200);
    assertThat(database.execute("{ _sum(Account: {field: cents}) }").data()).containsValue(500L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{owner: \"Grace\"}", "{cents: 19.99}"})
  void givenARequestThatFails_whenItsErrorsAreIgnored_thenNothingIsCommitted(String input) {
    Function<EmbeddedTransaction, GraphqlResponse> work =
        transaction -> {
          transaction.collection("Account").update(account, Map.of("cents", 200));
          return transaction.execute("mutation { create_Account(input: " + input + ") { cents } }");
        };

    assertThatThrownBy(() -> database.transact(work)).isInstanceOf(DefraException.class);
    try (EmbeddedTransaction transaction = database.begin()) {
      GraphqlResponse ignored = work.apply(transaction);
      assertThatThrownBy(transaction::commit).hasMessageContaining("nothing was committed");
      assertThat(ignored.errors()).hasSize(1);
    }

    assertThat(cents(database)).isEqualTo(500);
  }

  @Test
  void givenAFailedRequestOfTheDatabase_whenIgnoredInsideInTransaction_thenNothingIsCommitted() {
    assertThatThrownBy(() ->
            database.inTransaction(transaction -> {
              accounts.update(account, Map.of("cents", 200));
              return database.execute("mutation { create_Account(input: {cents: 0.5}) { cents } }");
            }))
        .hasMessageContaining("nothing was committed");

    assertThat(cents(database)).isEqualTo(500);
  }

  @Test
  void givenANestedTransact_whenItsWorkCallsCommit_thenTheOuterWorkIsNotCommitted() {
    assertThatThrownBy(() ->
            database.inTransaction(outer -> {
              accounts.update(account, Map.of("cents", 200));
              return database.transact(nested -> {
                nested.commit();
                return null;
              });
            }))
        .hasMessageContaining("nested work cannot commit");

    assertThat(cents(database)).isEqualTo(500);
  }

  @Test
  void givenChanges_whenTheTransactionIsClosed_thenTheyAreDiscarded() {
    EmbeddedTransaction transaction = database.begin();
    transaction.collection("Account").delete(account);
    transaction.close();

    assertThat(cents(database)).isEqualTo(500);
    assertThatThrownBy(transaction::commit).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void givenTwoChangesOfOneDocument_whenBothAreCommitted_thenTheSecondSaysThatItCanBeRetried() {
    try (EmbeddedTransaction first = database.begin();
        EmbeddedTransaction second = database.begin()) {
      first.collection("Account").update(account, Map.of("cents", cents(first) + 1));
      second.collection("Account").update(account, Map.of("cents", cents(second) + 1));
      first.commit();

      assertThatThrownBy(second::commit)
          .isInstanceOf(TransactionConflictException.class)
          .hasMessageContaining("retry");
    }
    assertThat(cents(database)).isEqualTo(501);
  }

  @Test
  void givenAConflict_whenWorkIsTransacted_thenItIsRepeatedOnTheNewState() {
    var attempts = new AtomicInteger();
    long result =
        database.transact(transaction -> {
          long before = cents(transaction);
          if (attempts.incrementAndGet() == 1) {
            accounts.update(account, Map.of("cents", 1000));
          }
          transaction.collection("Account").update(account, Map.of("cents", before + 1));
          return before + 1;
        });

    assertThat(attempts).hasValue(2);
    assertThat(result).isEqualTo(1001);
    assertThat(cents(database)).isEqualTo(1001);
  }

  @Test
  void givenARequestThatFails_whenTheTransactionIsCommitted_thenOnlyTheOtherChangesAreStored() {
    try (EmbeddedTransaction transaction = database.begin()) {
      transaction.collection("Account").update(account, Map.of("cents", 7));
      GraphqlResponse failed =
          transaction.execute(
              "mutation { a: create_Account(input: [{owner: \"Ada\"}]) { owner }"
                  + " b: create_Account(input: [{owner: \"Grace\"}]) { owner } }");
      assertThat(failed.errors()).hasSize(1);
      assertThatThrownBy(() -> transaction.collection("Account").create(Map.of("owner", "Grace")))
          .isInstanceOf(DefraException.class);
      transaction.commit();
    }

    assertThat(database.execute("{ Account { owner cents } }").json())
        .isEqualTo("{\"data\":{\"Account\":[{\"cents\":7,\"owner\":\"Grace\"}]}}");
  }
}
