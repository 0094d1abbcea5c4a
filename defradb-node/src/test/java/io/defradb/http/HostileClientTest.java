package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("StringConcatToTextBlock") // lines of HTTP end in CRLF
@Tag("slow")
class HostileClientTest {
  /** Timeout of a server that closes slow connections; the client must be faster. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  /** Timeout of a server that closes connections for another reason. */
  private static final Duration LONG = Duration.ofMinutes(2);

  private static final Duration SENDING = Duration.ofSeconds(3);

  private static final int BODY_BYTES_MAX = 10_000;

  /** Size of a response that exceeds the socket buffers. */
  private static final int MUCH_BYTES = 16 * 1024 * 1024;

  private static TestServer server() {
    return server(LONG);
  }

  /** Starts a server. {@code limit} is the timeout for headers and for a body that stalls. */
  private static TestServer server(Duration limit) {
    return new TestServer(TestServer.settings(BODY_BYTES_MAX, 4, 100, limit, limit), echo());
  }

  private static Endpoint echo() {
    return TestServer.endpoint(
        TestServer.post("/echo"), call -> Response.text(200, call.bodyText()));
  }

  /**
   * Returns a client that has received its response. A busy machine may exceed {@link #SHORT} or
   * still process earlier requests, so it is retried.
   */
  private static RawClient answered(TestServer server) {
    return await()
        .ignoreExceptions()
        .until(
            () -> {
              RawClient client = server.connect();
              if (isAnswered(client)) {
                return client;
              }
              client.close();
              return null;
            },
            Objects::nonNull);
  }

  private static boolean isAnswered(RawClient client) {
    try {
      return client.request("POST", "/api/v0/echo", "", "alive").read().body().equals("alive");
    } catch (IOException closed) {
      return false;
    }
  }

  private static void assertStillServing(TestServer server) throws IOException {
    answered(server).close();
  }

  @Test
  void givenABodyAboveTheLimit_whenAnnouncedOrChunked_then413AndTheConnectionEnds()
      throws IOException {
    try (var server = server()) {
      try (RawClient client = server.connect()) {
        client.request("POST", "/api/v0/echo", "", "x".repeat(BODY_BYTES_MAX + 1));
        RawClient.Response response = client.read();
        assertThat(response.status()).isEqualTo(413);
        assertThat(response.body()).contains("10000").contains("\"code\":\"TOO_LARGE\"");
        assertThat(response.header("Connection")).isEqualTo("close");
        assertThat(client.readByte()).isEqualTo(-1);
      }
      try (RawClient client = server.connect()) {
        client.send("POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
        for (int i = 0; i < 11; i++) {
          client.send("3e8\r\n" + "y".repeat(1000) + "\r\n");
        }
        assertThat(client.read().status()).isEqualTo(413);
      }
      assertStillServing(server);
    }
  }

  @Test
  void givenABodyAboveTheLimit_whenItKeepsComing_thenItIsReadAndTheAnswerIsNotLost() {
    try (var server = server()) {
      await()
          .atMost(LONG)
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(answerAfterSending(server)).isEqualTo(413));
    }
  }

  /**
   * Returns the status for a client that sends for longer than the idle timeout and only then
   * reads.
   */
  private static int answerAfterSending(TestServer server) throws IOException {
    try (RawClient client = server.connect()) {
      client.send("POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 40000\r\n\r\n");
      long start = System.nanoTime();
      await()
          .until(() -> {
            client.send("z".repeat(100));
            return System.nanoTime() - start > SENDING.toNanos();
          });
      assertThat(server.stats.connections()).isEqualTo(1);
      return client.read().status();
    }
  }

  @Test
  void givenAClientThatWaitsForContinue_whenTheBodyIsTooLarge_thenItIsRefusedBeforeSending()
      throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      client.send(
          "POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
              + "Content-Length: 999999999999\r\n\r\n");
      assertThat(client.read().status()).isEqualTo(413);
    }
  }

  @Test
  void givenAClientThatWaitsForContinue_whenTheBodyFits_thenItIsAskedToContinue()
      throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      client.send(
          "POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
              + "Content-Length: 5\r\n\r\n");
      assertThat(client.readHead().status()).isEqualTo(100);
      assertThat(client.send("hello").read().body()).isEqualTo("hello");
    }
  }

  @Test
  void givenAClientThatWaitsForContinue_whenItAsksOnBehindTheBody_thenItsAnswerIsWhole()
      throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      client.send(
          "POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
              + "Content-Length: 5\r\n\r\n");
      assertThat(client.readHead().status()).isEqualTo(100);
      client.send("helloHEAD /api/v0/echo HTTP/1.1\r\nHost: x\r\n\r\n");
      assertThat(client.read().body()).isEqualTo("hello");
    }
  }

  @Test
  void givenAClientThatWaitsForContinue_whenAnEarlierAnswerIsDue_thenContinueIsSentAfterIt()
      throws IOException {
    var turn = new Semaphore(0);
    try (var server = new TestServer(slow(turn), echo());
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/slow", "", "");
      client.send(
          "POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
              + "Content-Length: 5\r\n\r\n");
      await().during(Duration.ofMillis(500)).until(() -> !client.hasAnswer());
      turn.release();
      assertThat(client.read().body()).isEqualTo("slow");
      assertThat(client.readHead().status()).isEqualTo(100);
      assertThat(client.send("hello").read().body()).isEqualTo("hello");
    }
  }

  @Test
  void givenNoHttp_whenRead_then400() throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      client.send("\u0001\u0002nonsense\r\n\r\n");
      assertThat(client.read().status()).isEqualTo(400);
      assertStillServing(server);
    }
  }

  @Test
  void givenAHalfClosedConnection_whenTheRequestIsWhole_thenItIsAnswered() throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      client.request("POST", "/api/v0/echo", "", "last words");
      client.socket.shutdownOutput();
      assertThat(client.read().body()).isEqualTo("last words");
      assertThat(client.readByte()).isEqualTo(-1);
    }
  }

  @Test
  void givenAHalfClosedConnection_whenSeveralRequestsAreWhole_thenAllAreAnswered()
      throws IOException {
    var turn = new Semaphore(0);
    try (var server = new TestServer(slow(turn), echo());
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/slow", "", "");
      client.request("POST", "/api/v0/echo", "", "last words");
      client.socket.shutdownOutput();
      await().during(Duration.ofMillis(500)).until(() -> server.stats.connections() == 1);
      turn.release();
      assertThat(client.read().body()).isEqualTo("slow");
      assertThat(client.read().body()).isEqualTo("last words");
      assertThat(client.readByte()).isEqualTo(-1);
    }
  }

  @Test
  void givenAnAnswerUnderWay_whenTheClientClosesItsSide_thenTheRestComesAnyway()
      throws IOException {
    byte[] much = new byte[MUCH_BYTES];
    try (var server = new TestServer(much(much));
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/much", "", "").readHead();
      client.socket.shutdownOutput();
      await().during(Duration.ofMillis(500)).until(() -> server.stats.connections() == 1);
      assertThat(client.readChunks()).hasSize(much.length);
    }
  }

  private static Endpoint much(byte[] much) {
    return TestServer.endpoint(
        TestServer.get("/much"),
        call -> new Response.Buffered(200, "text/plain", much, much.length));
  }

  @Test
  void givenAHalfClosedConnection_whenTheRequestIsNotWhole_thenItIsClosed() throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      client.send("POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nhalf");
      client.socket.shutdownOutput();
      assertThat(client.readByte()).isEqualTo(-1);
      await().until(() -> server.stats.connections() == 0);
    }
  }

  @Test
  void givenHeadersOrABodyThatDrip_whenTheTimeIsUp_thenTheConnectionIsClosed() throws IOException {
    try (var server = server(SHORT)) {
      var clients = new ArrayList<RawClient>();
      for (int i = 0; i < 20; i++) {
        clients.add(server.connect().send("POST /api/v0/echo HTTP/1.1\r\nX-Slow: "));
        clients.add(
            server
                .connect()
                .send("POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nx"));
      }
      assertStillServing(server);
      for (RawClient client : clients) {
        assertThat(client.hasEnded()).isTrue();
        client.close();
      }
    }
  }

  @Test
  void givenAClientThatReadsNothing_whenTheTimeIsUp_thenTheConnectionIsClosed() throws IOException {
    try (var server =
            new TestServer(
                TestServer.settings(BODY_BYTES_MAX, 4, 100, SHORT, SHORT),
                much(new byte[MUCH_BYTES]));
        RawClient client = new RawClient(server.address(), 4096)) {
      client.request("GET", "/api/v0/much", "", "");
      await().until(() -> server.stats.connections() == 0);
    }
  }

  @Test
  void givenAClientThatReadsNothing_whenItSendsMoreAndMore_thenFewAnswersWaitAndAllCome()
      throws IOException {
    int count = 30;
    byte[] much = new byte[MUCH_BYTES / 16];
    var requests = new AtomicInteger();
    Endpoint counted =
        TestServer.endpoint(
            TestServer.get("/much"),
            call -> {
              requests.incrementAndGet();
              return new Response.Buffered(200, "text/plain", much, much.length);
            });
    try (var server = new TestServer(counted);
        RawClient client = server.connect()) {
      for (int i = 0; i < count; i++) {
        client.request("GET", "/api/v0/much", "", "");
      }
      await().during(Duration.ofSeconds(1)).until(() -> requests.get() < count / 2);
      for (int i = 0; i < count; i++) {
        assertThat(client.read().body()).hasSize(much.length);
      }
    }
  }

  @Test
  void givenARequestBehindTheLastOne_whenItsAnswerIsStillUnderWay_thenItIsNotRun()
      throws IOException {
    var echoed = new AtomicInteger();
    Endpoint echo =
        TestServer.endpoint(
            TestServer.post("/echo"),
            call -> {
              echoed.incrementAndGet();
              return Response.empty();
            });
    byte[] much = new byte[MUCH_BYTES];
    try (var server = new TestServer(much(much), echo);
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/much", "Connection: close\r\n", "").readHead();
      client.request("POST", "/api/v0/echo", "", "too late");
      assertThat(client.readChunks()).hasSize(much.length);
      assertThat(echoed).hasValue(0);
    }
  }

  private static TestServer narrow(int connectionsMax, Duration limit) {
    return new TestServer(
        TestServer.settings(BODY_BYTES_MAX, 4, 100, connectionsMax, limit, limit, limit), echo());
  }

  @Test
  void givenAConnectionBetweenRequests_whenTheIdleTimeIsUp_thenItIsClosed() throws IOException {
    try (var server = narrow(100, SHORT);
        RawClient used = answered(server);
        RawClient fresh = server.connect()) {
      assertThat(fresh.readByte()).isEqualTo(-1);
      assertThat(used.readByte()).isEqualTo(-1);
      assertStillServing(server);
    }
  }

  @Test
  void givenAClientThatTakesItsAnswerSlowly_whenTheIdleTimeIsUp_thenTheRestComesAnyway()
      throws IOException {
    var idleMax = Duration.ofSeconds(2);
    byte[] much = new byte[MUCH_BYTES];
    try (var server =
            new TestServer(
                TestServer.settings(BODY_BYTES_MAX, 4, 100, 100, LONG, LONG, idleMax), much(much));
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/much", "", "").readHead();
      await().during(idleMax.multipliedBy(2)).until(() -> server.stats.connections() == 1);
      assertThat(client.readChunks()).hasSize(much.length);
    }
  }

  /** Returns an endpoint that responds when it gets a permit. */
  private static Endpoint slow(Semaphore turn) {
    return TestServer.endpoint(
        TestServer.get("/slow"),
        call -> {
          turn.acquireUninterruptibly();
          return Response.text(200, "slow");
        });
  }

  /**
   * The upload makes the server read them all at once; with more than 128 Netty's codec closes the
   * connection.
   */
  @Test
  void givenManyRequestsBehindASlowOne_whenTheyAreAnsweredAtOnce_thenEachGetsItsAnswer()
      throws IOException {
    int count = 100;
    String preflight =
        "OPTIONS / HTTP/1.1\r\nHost: x\r\nAccess-Control-Request-Method: GET\r\n\r\n";
    String much = "x".repeat(MUCH_BYTES / 4);
    var turn = new Semaphore(0);
    try (var server = new TestServer(slow(turn), echo());
        RawClient client = server.connect()) {
      assertThat(client.request("POST", "/api/v0/echo", "", much).read().status()).isEqualTo(200);
      client.request("GET", "/api/v0/slow", "", "");
      client.send(preflight.repeat(count));
      turn.release();
      assertThat(client.read().body()).isEqualTo("slow");
      for (int i = 0; i < count; i++) {
        assertThat(client.read().status()).isEqualTo(200);
      }
    }
  }

  @Test
  void givenABodyUnderWay_whenTheRequestBeforeItIsAnswered_thenItHasTheTimeOfABody()
      throws IOException {
    var turn = new Semaphore(0);
    HttpSettings settings = TestServer.settings(BODY_BYTES_MAX, 4, 100, SHORT, LONG);
    try (var server = new TestServer(settings, slow(turn), echo());
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/slow", "", "");
      client.send("POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\n1");
      await().during(SHORT).until(() -> server.stats.connections() == 1);
      turn.release();
      assertThat(client.read().body()).isEqualTo("slow");

      client.send("2");
      await().during(SHORT.multipliedBy(3)).until(() -> server.stats.connections() == 1);
      assertThat(client.send("3").read().body()).isEqualTo("123");
    }
  }

  @Test
  void givenIdleConnectionsAtTheLimit_whenOneMoreComes_thenItDisplacesTheSilentOne()
      throws IOException {
    try (var server = narrow(2, LONG);
        RawClient served = server.connect()) {
      assertThat(served.request("POST", "/api/v0/echo", "", "x").read().status()).isEqualTo(200);
      try (RawClient silent = server.connect()) {
        // A connection is counted before its event loop makes it displaceable.
        await().during(SHORT).until(() -> server.stats.connections() == 2);

        assertStillServing(server);

        assertThat(silent.readByte()).isEqualTo(-1);
        assertThat(served.request("POST", "/api/v0/echo", "", "x").read().status()).isEqualTo(200);
      }
    }
  }

  @Test
  void givenAsManyBusyConnectionsAsMayBe_whenOneMoreComes_thenItIsClosedAtOnceAndRoomIsFoundLater()
      throws IOException {
    try (var server = narrow(3, LONG)) {
      var clients = new ArrayList<RawClient>();
      for (int i = 0; i < 3; i++) {
        clients.add(server.connect());
        assertThat(clients.get(i).request("POST", "/api/v0/echo", "", "x").read().status())
            .isEqualTo(200);
        clients
            .get(i)
            .send(
                "POST /api/v0/echo HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n"
                    + "Expect: 100-continue\r\n\r\n");
        assertThat(clients.get(i).readHead().status()).isEqualTo(100); // the request has begun
      }
      try (RawClient one = server.connect()) {
        assertThat(one.readByte()).isEqualTo(-1);
      }
      for (RawClient client : clients) {
        client.close();
      }
      await().until(() -> server.stats.connections() == 0);
      assertStillServing(server);
    }
  }

  @Test
  void givenHeadersOrATargetWithoutEnd_whenTheyPassTheirBound_then431AndTheConnectionEnds()
      throws IOException {
    try (var server = server()) {
      String much = "x".repeat(2 * 1024 * 1024);
      for (String head :
          new String[] {
            "POST /" + much + " HTTP/1.1\r\n\r\n", "POST / HTTP/1.1\r\nX: " + much + "\r\n\r\n"
          }) {
        try (RawClient client = server.connect()) {
          client.send(head);
          assertThat(client.read().status()).isEqualTo(431);
          assertThat(client.readByte()).isEqualTo(-1);
        }
      }
      assertStillServing(server);
    }
  }

  @Test
  void givenManyConnectionsThatComeAndGo_whenReset_thenNoneIsLeft() throws IOException {
    try (var server = server()) {
      for (int i = 0; i < 200; i++) {
        RawClient client = server.connect();
        client.send("POST /api/v0/echo HTTP/1.1\r\nContent-Le");
        client.socket.setSoLinger(true, 0);
        client.close();
      }
      assertStillServing(server);
      await().until(() -> server.stats.connections() == 0);
    }
  }
}
