package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.Principal;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.JsonWriter;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.Dialect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the conflicts of concurrent mutations on one node, and their repetitions. */
@Tag("slow")
class ConcurrentWritesTest {
  private static final int RETRIES = 5;
  private static final String SDL =
      """
      type Order { no: Int @key state: String amount: Int }
      type Note { text: String }
      type User { email: String @index phone: String shop: Int at: DateTime
                  visits: Int @crdt(type: pcounter) }
      """;

  private final Replica node = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final GraphqlExecutor executor =
      new GraphqlExecutor(
          new GraphqlParser(), Dialect.newRequestRunner(QueryLimits.DEFAULT, ViewQueries.NONE));
  private final List<Future<?>> started = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"update_Order(input: {state: \"done\"})", "delete_Order"})
  void givenASingleWriteDuringEachAttempt_whenAllOrdersChange_thenTheSecondAttemptEnds(String all)
      throws Exception {
    transact(it -> run(it, "create_Order(input: [{no: 1}, {no: 2}])"));
    List<Boolean> waited = new ArrayList<>();

    transact(it -> {
      run(it, all);
      waited.add(waits("create_Note(input: {text: \"" + waited.size() + "\"})"));
      waited.add(waits(setAmount(1)));
    });

    awaitStarted();
    assertThat(waited).containsExactly(false, false, false, true);
    assertThat(values("Order", "state")).containsOnly(all.startsWith("update") ? "done" : "null");
  }

  @Test
  void givenOrdersThatAreCreatedAndThenChanged_whenAllOrdersChange_thenTheThirdAttemptEnds()
      throws Exception {
    transact(it -> run(it, "create_Order(input: {no: 0})"));
    var attempts = new AtomicInteger();

    transact(it -> {
      run(it, "update_Order(input: {state: \"done\"})");
      int attempt = attempts.incrementAndGet();
      waits(setAmount(attempt - 1));
      waits("create_Order(input: {no: " + attempt + "})");
      assertThat(waits("create_Note(input: {text: \"" + attempt + "\"})")).isFalse();
    });

    awaitStarted();
    assertThat(attempts).hasValue(3);
    assertThat(values("Order", "amount")).containsExactlyInAnyOrder("7", "7", "7", "null");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          email: {_eq: "a"}                       | email: {_eq: "a"}
          phone: {_eq: "1"}                       | phone: {_eq: "1"}
          email: {_eq: "a"}                       | phone: {_eq: "1"}
          email: {_eq: "a"}                       | email: {_eq: "a"}, shop: {_eq: 1}
          email: {_ilike: "A"}                    | email: {_in: ["a", "b"]}
          at: {_eq: "2026-01-01T00:00:00Z"}       | at: {_eq: "2026-01-01T01:00:00+01:00"}
          """)
  void givenTwoUpsertsThatWouldFindEachOther_whenBothCreate_thenTheSecondCommitConflicts(
      String first, String second) {
    String user = "email: \"a\", phone: \"1\", shop: 1, at: \"2026-01-01T00:00:00Z\", visits: ";
    try (Transaction one = node.database().begin(false);
        Transaction other = node.database().begin(false)) {
      run(one, upsert(first, user + 1));
      run(other, upsert(second, user + 2));
      one.commit();

      assertThatThrownBy(other::commit).hasMessageContaining("transaction conflict");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"email", "phone"})
  void givenUpsertsOfDifferentValues_whenBothCreate_thenBothCommit(String field) {
    try (Transaction one = node.database().begin(false);
        Transaction other = node.database().begin(false)) {
      run(one, upsert("shop: {_eq: 1}, " + field + ": {_eq: \"a\"}", field + ": \"a\", shop: 1"));
      run(other, upsert("shop: {_eq: 1}, " + field + ": {_eq: \"b\"}", field + ": \"b\", shop: 1"));
      one.commit();
      other.commit();
    }

    assertThat(values("User", field)).containsExactlyInAnyOrder("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"email", "phone"})
  void givenManyClients_whenTheyUpsertFewUsers_thenEachUserExistsOnceAndNoUpsertFails(String field)
      throws Exception {
    List<Callable<Boolean>> upserts = new ArrayList<>();
    for (int i = 0; i < 320; i++) {
      String user = "\"u" + i / 32 + "\"";
      String upsert =
          upsert(field + ": {_eq: " + user + "}", field + ": " + user + ", visits: 1, shop: " + i);
      upserts.add(() -> transact(it -> run(it, upsert)));
    }
    ExecutorService clients = Executors.newFixedThreadPool(48);
    try {
      started.addAll(clients.invokeAll(upserts));
    } finally {
      clients.shutdownNow();
    }

    awaitStarted();
    assertThat(values("User", "visits")).hasSize(10).containsOnly("32");
  }

  private static String upsert(String filter, String create) {
    return "upsert_User(filter: {%s}, create: {%s}, update: {visits: 1})".formatted(filter, create);
  }

  private static String setAmount(int no) {
    return "update_Order(filter: {no: {_eq: " + no + "}}, input: {amount: 7})";
  }

  /** Starts a mutation in another thread, and returns whether it waits instead of ending. */
  private boolean waits(String mutation) {
    var task = new FutureTask<>(() -> transact(it -> run(it, mutation)));
    var writer = new Thread(task);
    started.add(task);
    writer.start();
    return await()
            .pollInterval(Duration.ofMillis(2))
            .until(
                writer::getState,
                it -> it == Thread.State.TERMINATED || it == Thread.State.TIMED_WAITING)
        == Thread.State.TIMED_WAITING;
  }

  private void awaitStarted() throws Exception {
    for (Future<?> write : started) {
      write.get();
    }
  }

  private boolean transact(Consumer<Transaction> work) {
    return new RetryingTransactions(node.database(), RETRIES)
        .transact(
            false,
            transaction -> {
              work.accept(transaction);
              return true;
            });
  }

  private void run(Transaction transaction, String mutation) {
    var request = new GraphqlRequest("mutation { " + mutation + " { _docID } }", "", Map.of());
    executor.run(request, transaction, Principal.ANONYMOUS, Runnable::run, new JsonWriter());
  }

  private List<String> values(String type, String field) {
    return node.state().get(type).stream().map(it -> it.path(field).asText("null")).toList();
  }
}
