package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("StringConcatToTextBlock") // lines of HTTP end in CRLF
@Tag("slow")
class RunningQueryTest {
  private static final Duration NEVER = Duration.ZERO;

  private final AtomicBoolean isDone = new AtomicBoolean();

  private static HttpSettings settings(int longQueriesMax, Duration queryMax) {
    HttpSettings usual = TestServer.settings();
    return new HttpSettings(
        usual.host(),
        usual.port(),
        usual.allowedOrigins(),
        usual.allowedHosts(),
        null,
        usual.bodyBytesMax(),
        2,
        usual.waitingMax(),
        longQueriesMax,
        queryMax,
        usual.slowQueryMin(),
        usual.connectionsMax(),
        usual.headMax(),
        usual.stallMax(),
        usual.idleMax(),
        usual.certificateCheck());
  }

  private TestServer server(HttpSettings settings) {
    return new TestServer(
        settings,
        new FakeDatabase().database(),
        TestServer.endpoint(TestServer.get("/query"), this::query),
        TestServer.endpoint(TestServer.get("/small"), call -> Response.text(200, "small")));
  }

  /** Reads repeatedly until the query is done. */
  private Response query(HttpCall call) {
    TestServer.readWhile(call, () -> !isDone.get());
    return Response.text(200, "found");
  }

  private static RawClient sendRequest(TestServer server) throws IOException {
    return server.connect().request("GET", "/api/v0/query", "", "");
  }

  @Test
  void givenAQuery_whenItsClientLeaves_thenItEnds() throws IOException {
    try (var server = server(settings(8, NEVER))) {
      RawClient client = sendRequest(server);
      await().until(() -> server.stats.longQueries() == 1);
      client.close();
      await().until(() -> server.stats.longQueries() == 0);
      assertThat(server.stats.abandoned()).isEqualTo(1);
    }
  }

  @Test
  void givenAQueryBehindAnother_whenTheirClientLeaves_thenNeitherRunsOn() throws IOException {
    try (var server = server(settings(8, NEVER))) {
      RawClient client = sendRequest(server).request("GET", "/api/v0/query", "", "");
      await().until(() -> server.stats.longQueries() == 1);
      client.close();
      await().until(() -> server.stats.connections() == 0 && server.stats.longQueries() == 0);
      assertThat(server.stats.abandoned()).isEqualTo(1);
    }
  }

  @Test
  void givenAQuery_whenItsClientClosesOnlyItsOwnSide_thenItIsAskedToWaitAndAnswered()
      throws IOException {
    try (var server = server(settings(8, NEVER));
        RawClient client = sendRequest(server)) {
      client.socket.shutdownOutput();
      assertThat(client.readHead().status()).isEqualTo(100);
      assertThat(client.readHead().status()).isEqualTo(100);
      isDone.set(true);
      assertThat(client.readAll()).contains("HTTP/1.1 200 OK\r\n").endsWith("\r\n\r\nfound");
    }
  }

  @Test
  void givenAQueryOfAnOlderClient_whenItClosesItsOwnSide_thenItGetsNothingButTheAnswer()
      throws IOException {
    try (var server = server(settings(8, NEVER));
        RawClient client = server.connect()) {
      client.send("GET /api/v0/query HTTP/1.0\r\n\r\n").socket.shutdownOutput();
      await().during(Duration.ofSeconds(1)).until(() -> server.stats.connections() == 1);
      isDone.set(true);
      assertThat(client.read().body()).isEqualTo("found");
    }
  }

  @Test
  void givenAQueryThatTakesTooLong_thenItEndsWithTheNameOfTheSetting() throws IOException {
    try (var server = server(settings(8, Duration.ofMillis(200)));
        RawClient client = sendRequest(server)) {
      assertThat(client.read().body())
          .contains("the query took too long, request less or raise --query-timeout")
          .contains("MaxMillis: 200");
      assertThat(server.stats.overdue()).isEqualTo(1);
    }
  }

  @Test
  void givenMoreLongQueriesThanWorkers_thenOthersAreAnsweredAndOneTooManyIsRefused()
      throws IOException {
    int queriesMax = 8;
    List<RawClient> clients = new ArrayList<>();
    try (var server = server(settings(queriesMax, NEVER));
        RawClient other = server.connect()) {
      for (int i = 0; i < queriesMax; i++) {
        clients.add(sendRequest(server));
      }
      await().until(() -> server.stats.longQueries() == queriesMax);
      assertThat(other.exchange("GET", "/api/v0/small").body()).isEqualTo("small");
      RawClient.Response refused = other.exchange("GET", "/api/v0/query");
      assertThat(refused.status()).isEqualTo(503);
      assertThat(refused.body()).contains("too many long queries").contains("\"code\":\"BUSY\"");
      isDone.set(true);
      for (RawClient client : clients) {
        assertThat(client.read().body()).isEqualTo("found");
        client.close();
      }
      assertThat(server.stats.longQueries()).isZero();
    }
  }

  @Test
  void givenAllWorkersHeldByOtherWork_whenItLasts_thenOthersAreAnsweredAnyway() throws IOException {
    var turn = new Semaphore(0);
    Endpoint held =
        TestServer.endpoint(
            TestServer.get("/held"),
            call -> {
              turn.acquireUninterruptibly();
              return Response.text(200, "held");
            });
    Endpoint small =
        TestServer.endpoint(TestServer.get("/small"), call -> Response.text(200, "small"));
    try (var server = new TestServer(settings(8, NEVER), held, small);
        RawClient first = server.connect().request("GET", "/api/v0/held", "", "");
        RawClient second = server.connect().request("GET", "/api/v0/held", "", "");
        RawClient other = server.connect()) {
      await().until(() -> turn.getQueueLength() == 2);
      assertThat(other.exchange("GET", "/api/v0/small").body()).isEqualTo("small");
      turn.release(2);
      assertThat(first.read().body()).isEqualTo("held");
      assertThat(second.read().body()).isEqualTo("held");
    }
  }
}
