package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TransactionSessionTest {
  private static final CallerQuota ANONYMOUS =
      new CallerQuota(Principal.ANONYMOUS, (principal, permission) -> {});

  private final FakeDatabase fake = new FakeDatabase();

  @Test
  void givenOneTransaction_whenManyRequestsNameIt_thenTheyRunOneAfterTheOther() throws IOException {
    var sessions =
        new TransactionSessions(fake.database(), Duration.ofMinutes(1), 0, System::nanoTime, 1);
    var running = new AtomicInteger();
    List<Integer> seen = Collections.synchronizedList(new ArrayList<>());
    Endpoint slow =
        TestServer.endpoint(
            TestServer.get("/in"),
            call ->
                call.transact(
                    false,
                    transaction -> {
                      seen.add(running.incrementAndGet());
                      Thread.onSpinWait();
                      running.decrementAndGet();
                      return Response.text(200, "" + transaction.id());
                    }));
    long id = sessions.open(false, ANONYMOUS).id();
    var httpApi =
        new HttpApi(
            List.of(slow),
            sessions,
            (authorization, host) -> Credentials.ANONYMOUS,
            (principal, permission) -> {});
    try (var server = new TestServer(TestServer.settings(), httpApi)) {
      var clients = new ArrayList<RawClient>();
      for (int i = 0; i < 16; i++) {
        clients.add(server.connect());
      }
      for (int round = 0; round < 3; round++) {
        for (RawClient client : clients) {
          client.request("GET", "/api/v0/in", "x-defradb-tx: " + id + "\r\n", "");
        }
        for (RawClient client : clients) {
          assertThat(client.read().body()).isEqualTo("" + id);
        }
      }
      for (RawClient client : clients) {
        client.close();
      }
    }
    assertThat(seen).hasSize(48).containsOnly(1);
    assertThat(fake.events).as("an explicit transaction is left alone").isEmpty();
  }

  @Test
  void givenAnUnknownOrMalformedId_whenNamed_thenTheRequestIsRejected() throws IOException {
    var sessions =
        new TransactionSessions(fake.database(), Duration.ofMinutes(1), 0, System::nanoTime, 1);
    Endpoint endpoint =
        TestServer.endpoint(
            TestServer.get("/in"),
            call -> Response.text(200, call.transact(false, t -> "" + call.hasTransaction())));
    long open = sessions.open(false, ANONYMOUS).id();
    assertThat(open).isPositive();
    var httpApi =
        new HttpApi(
            List.of(endpoint),
            sessions,
            (authorization, host) -> Credentials.ANONYMOUS,
            (principal, permission) -> {});
    try (var server = new TestServer(TestServer.settings(), httpApi);
        RawClient client = server.connect()) {
      for (String id : new String[] {"999", "abc", "", "0", "-1"}) {
        assertThat(
                client
                    .request("GET", "/api/v0/in", "x-defradb-tx: " + id + "\r\n", "")
                    .read()
                    .body())
            .contains(id.isEmpty() ? "is empty" : "invalid transaction id");
      }
    }
    assertThat(fake.events).as("no request has run in a transaction of its own").isEmpty();
  }

  @Test
  void givenATransaction_whenNobodyUsesItForItsTimeToLive_thenNothingMoreRunsInIt() {
    var now = new AtomicLong(5);
    var sessions = new TransactionSessions(fake.database(), Duration.ofMinutes(10), 0, now::get, 1);
    TransactionSession used = sessions.open(false, ANONYMOUS);
    TransactionSession left = sessions.open(true, ANONYMOUS);
    now.addAndGet(Duration.ofMinutes(9).toNanos());
    used.enter(() -> {});
    used.leave();
    sessions.sweep();
    assertThat(sessions.find("" + left.id())).isSameAs(left);
    now.addAndGet(Duration.ofMinutes(1).toNanos());
    sessions.sweep();
    assertThatThrownBy(sessions.find("" + left.id())::transaction)
        .hasMessage("invalid transaction id");
    assertThatThrownBy(left::transaction).hasMessage("invalid transaction id");
    assertThat(sessions.find("" + used.id())).isSameAs(used);
    assertThat(fake.events).containsExactly("close 2");
    assertThatThrownBy(left::commit).hasMessage("invalid transaction id");
  }

  @Test
  void givenCallersThatOpenAllTheyMay_whenAnAdministratorOpensOne_thenItSucceeds() {
    var sessions =
        new TransactionSessions(fake.database(), Duration.ofMinutes(1), 0, System::nanoTime, 1);
    var owner = new Principal("did:key:owner");
    Administration onlyOwner =
        (principal, permission) -> {
          if (!principal.equals(owner)) {
            throw new DefraException(ErrorCode.FORBIDDEN, "not authorized");
          }
        };
    var opened = new ArrayList<Integer>();
    for (Principal caller : List.of(Principal.ANONYMOUS, new Principal("did:key:other"), owner)) {
      int[] count = {0};
      assertThatThrownBy(
              () -> {
                for (; count[0] < 10_000; count[0]++) {
                  sessions.open(true, new CallerQuota(caller, onlyOwner));
                }
              })
          .hasMessageContaining("too many open transactions");
      opened.add(count[0]);
    }
    assertThat(opened).containsExactly(1024, 128, 128);
  }

  /** Requests sent in this transaction would be stored immediately. */
  @Test
  void givenAnIdOfAnEarlierRun_whenNamed_thenNothingRunsInIt() {
    var sessions =
        new TransactionSessions(
            fake.database(), Duration.ofMinutes(1), 0, System::nanoTime, 5_000_000);
    assertThat(sessions.open(false, ANONYMOUS).id()).isEqualTo(5_000_000);
    for (String earlier : List.of("999999", "1000000", "4999999", "5000001")) {
      TransactionSession left = sessions.find(earlier);
      assertThatThrownBy(left::transaction).hasMessage("invalid transaction id");
      assertThatThrownBy(left::discard).hasMessage("invalid transaction id");
    }
  }

  @Test
  void givenClientsThatLeaveTheirsOpen_whenTheyOpenMore_thenOnlyTheyAreRefused() {
    var sessions =
        new TransactionSessions(fake.database(), Duration.ofMinutes(1), 0, System::nanoTime, 1);
    TransactionSession first = sessions.open(false, ANONYMOUS);
    for (int i = 1; i < 1024; i++) {
      sessions.open(false, ANONYMOUS);
    }
    assertThatThrownBy(() -> sessions.open(true, ANONYMOUS))
        .hasMessageStartingWith("too many open transactions")
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThat(sessions.<String>transact(false, transaction -> "done")).isEqualTo("done");
    first.close();
    assertThat(sessions.open(true, ANONYMOUS).id()).isPositive();
  }

  @Test
  void givenATransactionThatConflicted_whenUsedAgain_thenItIsSpentAndCanBeDiscarded() {
    var sessions =
        new TransactionSessions(fake.conflicting(1), Duration.ofMinutes(1), 0, System::nanoTime, 1);
    TransactionSession session = sessions.open(false, ANONYMOUS);
    assertThatThrownBy(session::commit).hasMessage("transaction conflict");
    assertThatThrownBy(session::transaction).hasMessage("transaction discarded");
    assertThatThrownBy(session::commit).hasMessage("Trying to commit a discarded txn");
    session.discard();
    assertThat(sessions.find("" + session.id())).isNotSameAs(session);
    assertThatThrownBy(session::commit).hasMessage("invalid transaction id");
  }

  @Test
  void givenARunningRequest_whenSwept_thenItsTransactionStays() {
    var now = new AtomicLong();
    var sessions = new TransactionSessions(fake.database(), Duration.ofMinutes(10), 0, now::get, 1);
    TransactionSession session = sessions.open(false, ANONYMOUS);
    session.enter(() -> {});
    now.addAndGet(Duration.ofHours(1).toNanos());
    sessions.sweep();
    assertThat(sessions.find("" + session.id())).isSameAs(session);
  }

  @Test
  void givenTooManyRequestsWaiting_whenOneMoreComes_thenItIsRefused() {
    var sessions =
        new TransactionSessions(fake.database(), Duration.ofMinutes(1), 0, System::nanoTime, 1);
    TransactionSession session = sessions.open(false, ANONYMOUS);
    session.enter(() -> {});
    int accepted = 0;
    while (session.enter(() -> {})) {
      accepted++;
    }
    assertThat(accepted).isEqualTo(64);
    assertThat((Object) session.transaction()).isInstanceOf(Transaction.class);
  }

  @Test
  void givenATransactionThatConflictsTwice_whenRetriesAreLeft_thenItsWorkIsDoneAgain() {
    var sessions =
        new TransactionSessions(fake.conflicting(2), Duration.ZERO, 2, System::nanoTime, 1);
    List<Long> ran = new ArrayList<>();
    String answer =
        sessions.transact(
            false,
            transaction -> {
              ran.add(transaction.id());
              return "done";
            });
    assertThat(answer).isEqualTo("done");
    assertThat(ran).containsExactly(1L, 2L, 3L);
    assertThat(fake.events)
        .as("what conflicted is discarded before the next try")
        .containsExactly("close 1", "close 2", "commit 3", "close 3");
  }

  @Test
  void givenATransactionThatAlwaysConflicts_whenNoRetryIsLeft_thenTheConflictIsTheAnswer() {
    var sessions =
        new TransactionSessions(fake.conflicting(9), Duration.ZERO, 2, System::nanoTime, 1);
    assertThatThrownBy(() -> sessions.transact(false, Transaction::id))
        .isInstanceOfSatisfying(
            DefraException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.TXN_CONFLICT));
    assertThat(fake.events).containsExactly("close 1", "close 2", "close 3");
  }
}
