package io.defradb.http;

import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class HttpServerTest {
  private static Endpoint text(String path, String text) {
    return TestServer.endpoint(TestServer.get(path), call -> Response.text(200, text));
  }

  private static Endpoint echo() {
    return TestServer.endpoint(
        TestServer.post("/echo"), call -> Response.text(200, call.bodyText()));
  }

  @Test
  void givenPipelinedRequests_whenAnswered_thenAnswersKeepTheOrder() throws IOException {
    try (var server = new TestServer(echo());
        RawClient client = server.connect()) {
      int count = 100;
      for (int i = 0; i < count; i++) {
        client.request("POST", "/api/v0/echo", "", "body " + i);
      }
      for (int i = 0; i < count; i++) {
        assertThat(client.read().body()).isEqualTo("body " + i);
      }
    }
  }

  @Test
  void givenAnUnknownPath_whenQueried_thenPlainText404() throws IOException {
    try (var server = new TestServer(text("/known", "x"));
        RawClient client = server.connect()) {
      for (String path : new String[] {"/", "/api/v0/known/", "/api/v0/nope", "/api/v0"}) {
        RawClient.Response response = client.exchange("GET", path);
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.body()).isEqualTo("404 page not found\n");
        assertThat(response.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
        assertThat(response.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(response.header("Vary")).isEqualTo("Origin");
        assertThat(response.header("Date"))
            .matches("[A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT");
        assertThat(RFC_1123_DATE_TIME.parse(response.header("Date"), Instant::from))
            .isCloseTo(Instant.now(), within(10, ChronoUnit.MINUTES));
      }
      RawClient.Response head = client.exchange("HEAD", "/nope");
      assertThat(head.status()).isEqualTo(404);
      assertThat(head.header("Content-Length")).isEqualTo("19");
      assertThat(client.exchange("GET", "/api/v0/known").body()).isEqualTo("x");
    }
  }

  /** Otherwise another site could overlay the console with its own page and capture clicks. */
  @Test
  void givenAPage_whenAnswered_thenNoOtherPageMayShowItWithinItself() throws IOException {
    byte[] html = "<p>".getBytes(StandardCharsets.UTF_8);
    var page = new Response.Buffered(200, "text/html; charset=utf-8", html, html.length);
    try (var server = new TestServer(TestServer.endpoint(TestServer.get("/page"), call -> page));
        RawClient client = server.connect()) {
      assertThat(client.exchange("GET", "/api/v0/page").header("Content-Security-Policy"))
          .isEqualTo("frame-ancestors 'none'");
    }
  }

  @Test
  void givenAKnownPath_whenTheMethodIsWrong_then405WithALinePerMethod() throws IOException {
    try (var server =
            new TestServer(
                text("/both", "x"),
                TestServer.endpoint(TestServer.post("/both"), call -> Response.empty()));
        RawClient client = server.connect()) {
      RawClient.Response response = client.exchange("DELETE", "/api/v0/both");
      assertThat(response.status()).isEqualTo(405);
      assertThat(response.body()).isEmpty();
      assertThat(response.headers().get("allow")).containsExactly("GET", "POST");
      assertThat(client.exchange("OPTIONS", "/api/v0/both").status()).isEqualTo(405);
    }
  }

  @Test
  void givenAWrittenSegment_whenOnlyTheParameterKnowsTheMethod_thenTheParameterAnswers()
      throws IOException {
    try (var server =
            new TestServer(
                text("/things/all", "all"),
                TestServer.endpoint(
                    TestServer.post("/things/{name}"),
                    call -> Response.text(200, call.pathParameter("name"))));
        RawClient client = server.connect()) {
      assertThat(client.exchange("GET", "/api/v0/things/all").body()).isEqualTo("all");
      assertThat(client.exchange("POST", "/api/v0/things/all").body()).isEqualTo("all");
    }
  }

  @Test
  void givenAnEscapedParameter_whenMoreIsEscapedThanHasToBe_thenItIsWhatIsWritten()
      throws IOException {
    try (var server =
            new TestServer(
                TestServer.endpoint(
                    TestServer.post("/things/{name}"),
                    call -> Response.text(200, call.pathParameter("name"))));
        RawClient client = server.connect()) {
      assertThat(client.exchange("POST", "/api/v0/things/a%20b").body()).isEqualTo("a b");
      assertThat(client.exchange("POST", "/api/v0/things/%C3%A9:%21").body()).isEqualTo("é:!");
      assertThat(client.exchange("POST", "/api/v0/things/a%20b%2Fc").body()).isEqualTo("a%20b%2Fc");
      assertThat(client.exchange("POST", "/api/v0/things/a%3ab").body()).isEqualTo("a%3ab");
    }
  }

  @Test
  void givenPairsOfTheQueryThatAreWrittenWrongly_whenQueried_thenTheRequestIsRejected()
      throws IOException {
    Endpoint echo =
        TestServer.endpoint(
            TestServer.get("/q").query("a", "", "{}").query("b", "", "{}"),
            call -> Response.text(200, call.query("a") + "|" + call.query("b")));
    try (var server = new TestServer(echo);
        RawClient client = server.connect()) {
      for (String query :
          List.of("a=%zz", "a=%4", "%zz=1", "=e", "a=2&a=3", "&".repeat(1024) + "a=1")) {
        assertThat(client.exchange("GET", "/api/v0/q?" + query).status()).as(query).isEqualTo(400);
      }
      assertThat(client.exchange("GET", "/api/v0/q?a=x;y&&b=1+%2B%C3%A9=").body())
          .isEqualTo("x;y|1 +é=");
      assertThat(client.exchange("GET", "/api/v0/q?").body()).isEqualTo("null|null");
    }
  }

  @Test
  void givenABrokenEscapeInThePath_whenQueried_then400() throws IOException {
    try (var server =
            new TestServer(
                TestServer.endpoint(TestServer.get("/x"), c -> Response.text(200, "x")));
        RawClient client = server.connect()) {
      RawClient.Response response = client.exchange("GET", "/api/v0/%zz");
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).isEqualTo("400 Bad Request");
    }
  }

  @Test
  void givenABody_whenLongerThan2048Bytes_thenChunkedElseWithLength() throws IOException {
    try (var server =
            new TestServer(text("/short", "x".repeat(2048)), text("/long", "x".repeat(2049)));
        RawClient client = server.connect()) {
      assertThat(client.exchange("GET", "/api/v0/short").header("Content-Length"))
          .isEqualTo("2048");
      RawClient.Response chunked = client.exchange("GET", "/api/v0/long");
      assertThat(chunked.header("Transfer-Encoding")).isEqualTo("chunked");
      assertThat(chunked.has("Content-Length")).isFalse();
      assertThat(chunked.body()).hasSize(2049);
    }
  }

  @Test
  void givenAnOldClient_whenTheAnswerIsLong_thenItIsNotChunked() throws IOException {
    try (var server = new TestServer(text("/long", "x".repeat(5000)));
        RawClient client = server.connect()) {
      client.send("GET /api/v0/long HTTP/1.0\r\n\r\n");
      RawClient.Response response = client.read();
      assertThat(response.header("Content-Length")).isEqualTo("5000");
      assertThat(client.readByte()).isEqualTo(-1);
    }
  }

  @Test
  void givenAFailure_whenExpected_then400AndItsTextAndWhenNot_then500AndTheWorkerLives()
      throws IOException {
    try (var server =
            new TestServer(
                TestServer.endpoint(
                    TestServer.get("/refused"),
                    call -> {
                      throw new DefraException(ErrorCode.INVALID_VALUE, "no <b> & c");
                    }),
                TestServer.endpoint(
                    TestServer.get("/deep"), call -> Response.text(200, "" + depth(0))),
                TestServer.endpoint(
                    TestServer.get("/broken"),
                    call -> {
                      throw new IllegalStateException("a fault of ours");
                    }),
                TestServer.endpoint(
                    TestServer.get("/coded").codedErrors(),
                    call -> {
                      throw new DefraException(ErrorCode.FEED_GONE, "gone");
                    }));
        RawClient client = server.connect()) {
      RawClient.Response refused = client.exchange("GET", "/api/v0/refused");
      assertThat(refused.status()).isEqualTo(400);
      assertThat(refused.body()).isEqualTo("{\"error\":\"no \\u003cb\\u003e \\u0026 c\"}\n");
      assertThat(refused.header("Content-Type")).isEqualTo("application/json");
      for (int i = 0; i < 10; i++) {
        RawClient.Response broken = client.exchange("GET", "/api/v0/broken");
        assertThat(broken.status()).isEqualTo(500);
        assertThat(broken.body()).startsWith("{\"error\":\"internal error. RequestID: ");
      }
      assertThat(client.exchange("GET", "/api/v0/deep").status()).isEqualTo(400);
      RawClient.Response coded = client.exchange("GET", "/api/v0/coded");
      assertThat(coded.status()).isEqualTo(410);
      assertThat(coded.body()).isEqualTo("{\"error\":\"gone\",\"code\":\"FEED_GONE\"}\n");
    }
  }

  /** A sink that adds a field would treat any other failure as an invalid record. */
  @Test
  void givenAFailureThatMayPass_whenItsFormIsPlain_thenItHasItsCodeAnyway() throws IOException {
    try (var server =
            new TestServer(
                TestServer.endpoint(
                    TestServer.get("/full"),
                    call -> {
                      throw new DefraException(ErrorCode.STORAGE_FULL, "no space left");
                    }));
        RawClient client = server.connect()) {
      RawClient.Response full = client.exchange("GET", "/api/v0/full");
      assertThat(full.status()).isEqualTo(500);
      assertThat(full.body())
          .isEqualTo("{\"error\":\"no space left\",\"code\":\"STORAGE_FULL\"}\n");
    }
  }

  @SuppressWarnings("InfiniteRecursion")
  private static int depth(int level) {
    return depth(level + 1) + 1;
  }

  @Test
  void givenAToken_whenItIsNotValid_then403() throws IOException {
    try (var server =
            new TestServer(
                TestServer.endpoint(
                    TestServer.get("/me"), call -> Response.text(200, call.principal().did())));
        RawClient client = server.connect()) {
      RawClient.Response refused =
          client.request("GET", "/api/v0/me", "Authorization: Bearer bad\r\n", "").read();
      assertThat(refused.status()).isEqualTo(403);
      assertThat(refused.body()).isEqualTo("forbidden\n");
      for (String line : List.of("GET /api/v0/nope", "DELETE /api/v0/me", "GET /api/v0")) {
        String[] words = line.split(" ");
        assertThat(
                client
                    .request(words[0], words[1], "Authorization: Bearer bad\r\n", "")
                    .read()
                    .status())
            .as(line)
            .isEqualTo(403);
      }
      assertThat(
              client.request("GET", "/nope", "Authorization: Bearer bad\r\n", "").read().status())
          .as("outside the API nobody is asked")
          .isEqualTo(404);
      assertThat(
              client
                  .request("GET", "/api/v0/me", "Authorization: Bearer good\r\n", "")
                  .read()
                  .body())
          .isEqualTo("did:key:good");
      assertThat(client.request("GET", "/api/v0/me", "Authorization:\r\n", "").read().body())
          .isEmpty();
    }
  }

  @Test
  void givenAllWorkersBusy_whenTheQueueIsFull_then503AndLaterServed() throws Exception {
    var release = new CountDownLatch(1);
    var started = new CountDownLatch(1);
    Endpoint slow =
        TestServer.endpoint(
            TestServer.get("/slow"),
            call -> {
              started.countDown();
              await(release);
              return Response.text(200, "done");
            });
    var limit = Duration.ofMinutes(2);
    try (var server = new TestServer(TestServer.settings(1024, 1, 1, limit, limit), slow);
        RawClient first = server.connect();
        RawClient one = server.connect();
        RawClient other = server.connect()) {
      first.request("GET", "/api/v0/slow", "", "");
      started.await();
      one.request("GET", "/api/v0/slow", "", "");
      other.request("GET", "/api/v0/slow", "", "");
      // The order in which the two are read is undefined; the later one is rejected.
      Awaitility.await().until(() -> one.hasAnswer() || other.hasAnswer());
      RawClient refused = one.hasAnswer() ? one : other;
      RawClient.Response response = refused.read();
      assertThat(response.status()).isEqualTo(503);
      assertThat(response.body()).contains("\"BUSY\"");
      release.countDown();
      assertThat(first.read().body()).isEqualTo("done");
      assertThat((refused == one ? other : one).read().body()).isEqualTo("done");
      Awaitility.await()
          .until(() -> refused.exchange("GET", "/api/v0/slow").body(), "done"::equals);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void givenNoMemoryForARequest_whenItFails_thenTheProcessIsInformedAndTheServerContinues()
      throws IOException {
    var uncaught = new AtomicReference<Throwable>();
    var before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.set(failure));
    try (var server =
            new TestServer(
                TestServer.endpoint(
                    TestServer.get("/much"),
                    call -> {
                      throw new OutOfMemoryError("test");
                    }));
        RawClient client = server.connect()) {
      assertThat(client.exchange("GET", "/api/v0/much").status()).isEqualTo(500);
      assertThat(uncaught.get()).hasMessage("test");
      assertThat(client.exchange("GET", "/api/v0/none").status()).isEqualTo(404);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
  }
}
