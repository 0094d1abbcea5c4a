package io.defradb.node.store;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.EventReader;
import io.defradb.node.testing.TestNodes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A write is on the disk when a reader learns its position, or a sink its result. Each test has
 * several rounds, so that the periodic sync cannot explain the outcome.
 */
@Tag("slow")
class SyncedReadersTest {
  private static final int ROUNDS = 8;

  @TempDir static Path root;
  private static DefraNode node;
  private static int count;

  /** Waits until a client has learned of the write with a number. */
  private interface Reader {
    void receive(int n) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    node = DefraNode.start(TestNodes.onDisk(root));
    send("POST", "/schema", "type T { id: String @key n: Int }");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String send(String method, String path, String json) throws Exception {
    HttpResponse<String> response =
        sendRequest(node, method, "/api/v0" + path, json.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private static int write() throws Exception {
    send("POST", "/collections/T", "{'id':'%d','n':%<d}".formatted(++count));
    return count;
  }

  /** Returns whether the store records that its last acknowledged write is synced. */
  private static boolean isSynced() throws IOException {
    ByteBuffer mark = ByteBuffer.wrap(Files.readAllBytes(root.resolve("data/ACKNOWLEDGED")));
    return mark.getLong(0) == mark.getLong(Long.BYTES);
  }

  private static void assertSyncedFor(Reader reader) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      reader.receive(write());
      assertThat(isSynced()).isTrue();
    }
  }

  @Test
  void givenNoReader_thenWritersDoNotWaitAndTheLogIsSyncedLater() throws Exception {
    await().until(() -> write() > 0 && !isSynced());

    await().atMost(Duration.ofSeconds(30)).until(SyncedReadersTest::isSynced);
  }

  @Test
  void givenASchemaChange_thenItIsSyncedBeforeItsResponse() throws Exception {
    assertSyncedFor(n -> send("POST", "/schema", "type S" + n + " { n: Int }"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/changes?include=after",
        "/changes?include=after&feed=longpoll",
        "/changes/snapshot?collections=T"
      })
  void givenAPageOfTheFeed_thenItHasTheLastWriteAndThatIsSynced(String path) throws Exception {
    assertSyncedFor(n -> assertThat(send("GET", path, "")).contains("\"n\":" + n + "}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/changes/info", "/changes?since=now", "/ingest/positions"})
  void givenAPosition_thenItIsSynced(String path) throws Exception {
    assertSyncedFor(n -> send("GET", path, ""));
  }

  @Test
  void givenLocatedCommits_thenTheyAreSynced() throws Exception {
    assertSyncedFor(n -> send("POST", "/changes/locate", "{'cids':[]}"));
  }

  @Test
  void givenALiveFeed_thenItsEntriesAreSynced() throws Exception {
    String path = "/api/v0/changes?feed=continuous&since=now&include=after&heartbeat=60000";
    URLConnection connection =
        URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path)
            .toURL()
            .openConnection();
    connection.setReadTimeout(30_000);
    try (var lines =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
      assertSyncedFor(
          n -> assertThat(lines.lines().anyMatch(it -> it.contains("\"n\":" + n + "}"))).isTrue());
    }
  }

  @Test
  void givenAGraphqlSubscription_thenItsEventsAreSynced() throws Exception {
    try (var events = new EventReader(node, "subscription { T(filter: {n: {_gt: 0}}) { n } }")) {
      assertSyncedFor(n ->
          await()
              .pollDelay(Duration.ZERO)
              .pollInterval(Duration.ofMillis(1))
              .until(() -> events.next().contains("\"n\":" + n + "}")));
    }
  }

  @Test
  void givenTheResultOfASinksBatch_thenTheBatchIsSynced() throws Exception {
    String batch =
        "{'position':{'sink':'s','clusterId':'','topic':'t','topicId':'','partition':0},"
            + "'operations':[{'op':'upsert','collection':'T','offset':%d,'key':{'id':'s%<d'}}]}";
    assertSyncedFor(n -> send("POST", "/ingest", batch.formatted(n)));
  }

  @Test
  void givenTheResultOfABrowsersBatch_thenTheBatchIsSynced() throws Exception {
    String client = "{'client':'0123456789abcdef0123456789abcdef',";
    send("POST", "/ingest/client", client + "'batch':0,'operations':[]}");
    String batch =
        client + "'batch':%d,'operations':[{'op':'upsert','collection':'T','key':{'id':'b%<d'}}]}";
    assertSyncedFor(n -> send("POST", "/ingest/client", batch.formatted(n)));
  }
}
