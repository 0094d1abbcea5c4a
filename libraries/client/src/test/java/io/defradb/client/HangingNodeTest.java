package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node that begins a response and then hangs with an open connection. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class HangingNodeTest {
  private final CountDownLatch isOver = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private HttpServer node;
  private DefraClient client;
  private volatile int status = 200;

  @BeforeEach
  void start() throws Exception {
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.setExecutor(threads);
    node.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, 0);
          byte[] begin = "{\"feedId\":\"f\",\"seq\":1}\n".getBytes(StandardCharsets.UTF_8);
          exchange.getResponseBody().write(begin);
          exchange.getResponseBody().flush();
          try {
            isOver.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          exchange.close();
        });
    node.start();
    client =
        new DefraClient(
            new ClientSettings(
                URI.create("http://127.0.0.1:" + node.getAddress().getPort()),
                () -> "",
                Duration.ofMinutes(1),
                Duration.ofSeconds(2)));
  }

  @AfterEach
  void stop() {
    isOver.countDown();
    node.stop(0);
    threads.shutdownNow();
  }

  @Test
  void givenAnAnswerThatDoesNotEnd_whenQueried_thenTheNodeCountsAsAway() {
    assertAway(client::changesInfo);
  }

  @Test
  void givenAPageThatDoesNotEnd_whenRead_thenTheNodeCountsAsAway() {
    assertAway(() -> client.changes(ChangeQueries.ANY, HangingNodeTest::image));
  }

  @Test
  void givenASnapshotThatStops_whenReadOn_thenTheNodeCountsAsAway() throws Exception {
    var query = new SnapshotQuery(List.of("User"), 0, 1, "c", "", 0, "");
    assertAway( // a machine too slow to begin the response counts as unavailable, too
        () -> {
          try (SnapshotStream<JsonNode> stream = client.snapshot(query, HangingNodeTest::image)) {
            stream.next();
          }
        });
  }

  @Test
  void givenARefusalThatDoesNotEnd_whenASnapshotIsQueried_thenItIsReportedAnyway() {
    status = 503;
    var query = new SnapshotQuery(List.of("User"), 0, 1, "c", "", 0, "");
    assertThatThrownBy(() -> client.snapshot(query, HangingNodeTest::image))
        .isInstanceOfSatisfying(
            DefraException.class,
            e -> Assertions.assertThat(e.code().category().isRetryable()).isTrue());
  }

  private static JsonNode image(String versionId, JsonParser json) throws IOException {
    return json.readValueAsTree();
  }

  private static void assertAway(ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            DefraException.class,
            e -> Assertions.assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }
}
