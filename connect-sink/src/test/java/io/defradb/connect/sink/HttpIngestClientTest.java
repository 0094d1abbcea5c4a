package io.defradb.connect.sink;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.defradb.connect.sink.mapping.CollectionSchema;
import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.mapping.Row;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.write.Batch;
import io.defradb.connect.sink.write.BatchRejectedException;
import io.defradb.connect.sink.write.NodeChangedException;
import io.defradb.connect.sink.write.PendingRecord;
import io.defradb.connect.sink.write.TopicIdentity;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sink's reaction to each response of the ingest route. */
@Tag("slow")
class HttpIngestClientTest {
  private static final String KEY =
      "e3b722906ee4e56368f581cd8b18ab0f48af1ea53e635e3f7b8acd076676f6ac";

  private HttpServer server;
  private volatile int status = 200;
  private volatile String answer;
  private volatile String sent;
  private volatile @Nullable String token;

  @BeforeEach
  void open() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/api/v0/ingest",
        exchange -> {
          token = exchange.getRequestHeaders().getFirst("Authorization");
          sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          send(exchange, answer);
        });
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
  }

  @Test
  void givenAConflictOfTransactions_whenAnswered409_thenItIsSentAgain() {
    answers(409, "{\"error\":\"transaction conflict\",\"code\":\"TXN_CONFLICT\"}");
    assertPassing(ErrorCode.TXN_CONFLICT);
  }

  @Test
  void givenA409WithoutACode_whenAnswered_thenItIsSentAgain() {
    answers(409, "");
    assertPassing(ErrorCode.TXN_CONFLICT);
  }

  @Test
  void givenAnotherSourcesPosition_whenAnswered409_thenItIsRefusedForGood() {
    answers(
        409,
        "{\"error\":\"position is of another source\",\"code\":\"POSITION_MISMATCH\","
            + "\"stored\":{},\"given\":{}}");
    assertThatThrownBy(this::send)
        .isInstanceOfSatisfying(
            BatchRejectedException.class,
            refused -> assertThat(refused.operation()).isEqualTo(BatchRejectedException.UNNAMED))
        .hasMessageContaining("POSITION_MISMATCH");
  }

  @Test
  void givenAFullDiskOrABusyNode_whenAnswered_thenItIsSentAgain() {
    answers(500, "{\"error\":\"no space left\",\"code\":\"STORAGE_FULL\"}");
    assertPassing(ErrorCode.STORAGE_FULL);
    answers(503, "{\"error\":\"busy\",\"code\":\"BUSY\"}");
    assertPassing(ErrorCode.BUSY);
    answers(502, "Bad gateway");
    assertPassing(ErrorCode.BUSY);
  }

  @Test
  void givenACulprit_whenAnswered422_thenItIsNamed() {
    answers(
        422, "{\"error\":\"no number\",\"code\":\"INVALID_VALUE\",\"operation\":3,\"offset\":9}");
    assertThatThrownBy(this::send)
        .isInstanceOfSatisfying(
            BatchRejectedException.class, refused -> assertThat(refused.operation()).isEqualTo(3))
        .hasMessage("no number (INVALID_VALUE)");
  }

  /** Otherwise every record would become a dead letter, one after the other. */
  @Test
  void givenAProxyThatRefusesWhateverComes_whenAnswered_thenItIsNoErrorOfTheRecords() {
    answers(400, "<h1>The plain HTTP request was sent to HTTPS port</h1>");
    assertThatThrownBy(this::send)
        .isInstanceOfSatisfying(
            BatchRejectedException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.PROTOCOL_NOT_SPOKEN))
        .hasMessageContaining("HTTPS port");
  }

  @Test
  void givenAnotherFeed_whenAnswered410_thenItIsTheNodeThatHasChanged() {
    answers(410, "{\"error\":\"the batch is for another feed. Meant: f1\",\"code\":\"FEED_GONE\"}");
    assertThatThrownBy(this::send)
        .isInstanceOf(NodeChangedException.class)
        .hasMessageContaining("f1");
  }

  @Test
  void givenABatch_whenSent_thenPositionAndDigestGoWithIt() throws Exception {
    answers(200, "{\"feedId\":\"f\",\"offset\":4,\"results\":[]}");
    send();
    assertThat(sent)
        .contains("\"topic\":\"t\"")
        .contains("\"upTo\":4")
        .contains("\"digest\":\"1000 ")
        .contains("\"feedId\":\"f1\"")
        .contains("\"after\":3");
  }

  /** The node decodes their escapes like those of any other client. */
  @Test
  void givenHalfOfASurrogatePair_whenSent_thenItGoesAsItsEscape() throws Exception {
    answers(200, "{\"feedId\":\"f\",\"offset\":4,\"results\":[]}");
    ObjectNode none = JsonNodeFactory.instance.objectNode();
    String text = "é\ud800b \ud83d\ude00";
    ObjectNode key = none.deepCopy().put("k", text);
    send(Map.of(), new Operation("upsert", "T", null, key, none, none, none, Row.UNKNOWN));
    assertThat(sent).contains("é\\uD800b ");
    assertThat(new ObjectMapper().readTree(sent).at("/operations/0/key/k").asText())
        .isEqualTo(text);
  }

  @Test
  void givenAnIdentity_whenSent_thenATokenOfAQuarterOfAnHourForThatNodeGoesWithItAndNoKey()
      throws Exception {
    answers(200, "{\"feedId\":\"f\",\"offset\":4,\"results\":[]}");
    send();
    assertThat(token).isNull();
    send(Map.of("defradb.identity.key", KEY));
    String claims = requireNonNull(token).replaceFirst("^[Bb]earer ", "").split("\\.", -1)[1];
    JsonNode read = new ObjectMapper().readTree(Base64.getUrlDecoder().decode(claims));
    assertThat(read.path("exp").asLong() - read.path("iat").asLong()).isEqualTo(15 * 60);
    assertThat(read.path("aud").toString()).contains("127.0.0.1:" + server.getAddress().getPort());
    assertThat(token).doesNotContain(KEY);
  }

  @Test
  void givenACollection_whenDescribed_thenTheFieldsThatTheNodeMakesAreKnown() throws Exception {
    server.createContext(
        "/api/v0/collections",
        exchange ->
            send(
                exchange,
                """
                [{"version":{"Name":"Note","VectorEmbeddings":[{"FieldName":"text_v"}]},
                  "schema":{"Name":"Note","Fields":[
                    {"Name":"text","Kind":11,"Typ":1},{"Name":"text_v","Kind":9,"Typ":1}]}}]
                """));
    try (var route = HttpIngestClient.open(settings(Map.of()))) {
      CollectionSchema shape = CollectionSchema.parse(route.description("Note"));
      assertThat(shape.kinds()).containsOnlyKeys("text", "text_v");
      assertThat(shape.generated()).containsExactly("text_v");
    }
  }

  @ParameterizedTest
  @CsvSource({"500000, 490000, true", "500000, 600000, false", "1000000000, 2000000000, true"})
  void givenALargeCollection_whenAskedForASinksChanges_thenOnlyItsWholeLogSaysThatThereAreNone(
      long newest, long ofSink, boolean isExpected) throws Exception {
    server.createContext("/api/v0/changes", exchange -> sendChanges(exchange, newest, ofSink));
    try (var route = HttpIngestClient.open(settings(Map.of()))) {
      assertThat(route.mayHaveWritten("old", "Order", Set.of("total"))).isEqualTo(isExpected);
    }
  }

  /** Sends a page of a log with one change of the sink {@code old}, at {@code ofSink}. */
  private void sendChanges(HttpExchange exchange, long newest, long ofSink) throws IOException {
    String query = exchange.getRequestURI().getQuery();
    long since = Long.parseLong(query.replaceAll(".*since=(\\d+).*", "$1"));
    long last = Math.min(newest, since + 10_000);
    String change =
        since < ofSink && ofSink <= last
            ? "{\"fields\":[\"total\"],\"origin\":{\"kind\":\"ingest\",\"sink\":\"old\"}}"
            : "";
    send(
        exchange,
        "{\"results\":[%s],\"lastSeq\":%d,\"newestSeq\":%d}".formatted(change, last, newest));
  }

  private void send(HttpExchange exchange, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private void assertPassing(ErrorCode code) {
    assertThatThrownBy(this::send)
        .isNotInstanceOf(BatchRejectedException.class)
        .isInstanceOfSatisfying(
            DefraException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }

  private void answers(int newStatus, String newAnswer) {
    status = newStatus;
    answer = newAnswer;
  }

  private void send() throws InterruptedException {
    send(Map.of());
  }

  private SinkSettings settings(Map<String, String> more) {
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    Map<String, String> given = new HashMap<>(Map.of("name", "s", "defradb.url", url));
    given.putAll(more);
    return SinkSettings.of(given);
  }

  private void send(Map<String, String> more) throws InterruptedException {
    send(more, null);
  }

  private void send(Map<String, String> more, @Nullable Operation operation)
      throws InterruptedException {
    var record =
        new SinkRecord("t", 0, null, null, null, null, 4, 1000L, TimestampType.CREATE_TIME);
    try (var route = HttpIngestClient.open(settings(more))) {
      route.send(
          new Batch(
              "s",
              new TopicPartition("t", 0),
              TopicIdentity.UNKNOWN,
              false,
              "key",
              List.of(new PendingRecord(record, operation)),
              4,
              "f1",
              3));
    }
  }
}
