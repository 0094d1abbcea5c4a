package io.defradb.connect.source.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.defradb.client.ChangeQuery;
import io.defradb.client.ClientSettings;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.jmx.BeanNames;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.VersionSchemas;
import io.defradb.connect.source.settings.ReadLimits;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeedReaderTest {
  private static final byte[] PAGE =
      ("{\"feedId\":\"f\",\"results\":[],\"lastSeq\":7,\"lastTime\":\"2026-01-02T03:04:05Z\","
              + "\"newestSeq\":9}")
          .getBytes(StandardCharsets.UTF_8);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final byte[] ROW =
      ("{\"feedId\":\"f\",\"results\":[{\"seq\":7,\"txn\":{\"id\":7,\"index\":0,\"size\":1},"
              + "\"kind\":\"document\",\"op\":\"create\",\"docID\":\"d\",\"collection\":\"User\","
              + "\"schemaVersionID\":\"v\",\"after\":{\"n\":1}}],\"lastSeq\":7,\"newestSeq\":9}")
          .getBytes(StandardCharsets.UTF_8);

  private final AtomicInteger patient = new AtomicInteger();
  private final AtomicInteger frequent = new AtomicInteger();
  private final AtomicInteger missingRoutes = new AtomicInteger();
  private final PageArrivalSignal pageArrivalSignal = new PageArrivalSignal();
  private volatile String lastQuery = "";
  private volatile byte[] page = PAGE;
  private volatile int entriesMax = 10;

  /** The response to requests for more entries than {@link #entriesMax}; empty = it is busy. */
  private volatile byte[] largePage = {};

  private HttpServer node;

  @BeforeEach
  void start() throws Exception {
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/api/v0/changes",
        call -> {
          String query = call.getRequestURI().getQuery();
          lastQuery = query;
          boolean isProgressFrequent = query.contains("timeout=100&");
          (isProgressFrequent ? frequent : patient).incrementAndGet();
          int limit = Integer.parseInt(query.replaceAll(".*limit=(\\d+).*", "$1"));
          boolean isRouted = missingRoutes.getAndDecrement() <= 0;
          byte[] body = limit > entriesMax && largePage.length > 0 ? largePage : page;
          boolean isBusy = limit > entriesMax && largePage.length == 0;
          call.sendResponseHeaders(!isRouted ? 404 : isBusy ? 503 : 200, body.length);
          call.getResponseBody().write(body);
          call.close();
        });
    node.start();
  }

  @AfterEach
  void stop() {
    node.stop(0);
  }

  @Test
  void givenAGatewayThatSaysHowLongToWait_whenItRefuses_thenThePauseIsNotShorter() {
    node.createContext(
        "/api/v0/changes/info",
        call -> {
          call.getResponseHeaders().add("Retry-After", "30");
          call.sendResponseHeaders(429, -1);
          call.close();
        });
    String url = "http://127.0.0.1:" + node.getAddress().getPort();
    var client = new NodeClient(ClientSettings.anonymous(url));
    DefraException refusal = catchThrowableOfType(DefraException.class, client::changesInfo);
    var backoff =
        new RequestFailures("a test", new ReadLimits(10, 1 << 20, -1, Duration.ofSeconds(1)));
    assertThat(backoff.failed(refusal)).isEqualTo(Duration.ofSeconds(30));
  }

  @Test
  void givenWhoWaitsForTheNodesPlace_whenFrequentProgressIsSet_thenTheNodeIsAskedToReportItSoon()
      throws Exception {
    try (SourceMetrics metrics =
            new SourceMetrics(new BeanNames("hurry", 0, Map.of()), List.of(), Clock.systemUTC());
        FeedReader reader = reader(metrics)) {
      pageArrivalSignal.awaitAfter(0, PATIENCE);
      assertThat(patient.get()).isPositive();
      assertThat(frequent.get()).isZero();
      reader.setFrequentProgress(true);
      await().atMost(PATIENCE).until(() -> reader.take() != null && frequent.get() > 0);
      reader.setFrequentProgress(false);
      int before = patient.get();
      await().atMost(PATIENCE).until(() -> reader.take() != null && patient.get() > before);
    }
  }

  /** The node uses it to detect whether it was replaced or restored from an older backup. */
  @Test
  void givenAPage_whenTheNextIsRequested_thenTheNodeReceivesTheTimeOfItsLastEntry() {
    try (SourceMetrics metrics =
            new SourceMetrics(new BeanNames("time", 0, Map.of()), List.of(), Clock.systemUTC());
        FeedReader reader = reader(metrics)) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              reader.take() != null && lastQuery.contains("&sinceTime=2026-01-02T03:04:05Z&"));
    }
  }

  @Test
  void givenMoreEntriesThanComeInTime_whenQueriedAgain_thenFewerAreRequested() {
    entriesMax = 3;
    try (SourceMetrics metrics =
            new SourceMetrics(new BeanNames("slow", 0, Map.of()), List.of(), Clock.systemUTC());
        FeedReader reader = reader(metrics)) {
      await().atMost(PATIENCE).until(() -> reader.take() != null);
    }
  }

  /**
   * Such a page would exceed the worker's memory, after each restart again. Pages of commits have
   * no images.
   */
  @ParameterizedTest
  @ValueSource(strings = {"after", "noImage"})
  void givenAPageThatIsTooLarge_whenRead_thenItIsAbandonedAndFewerEntriesAreRequested(
      String member) {
    entriesMax = 3;
    String photo = "\"photo\":\"" + "f".repeat(3 << 20) + "\",\"" + member + "\"";
    largePage =
        new String(ROW, StandardCharsets.UTF_8)
            .replace("\"after\"", photo)
            .getBytes(StandardCharsets.UTF_8);
    try (SourceMetrics metrics =
            new SourceMetrics(new BeanNames("large", 0, Map.of()), List.of(), Clock.systemUTC());
        FeedReader reader = reader(metrics)) {
      await().atMost(PATIENCE).until(() -> reader.take() != null);
      assertThat(metrics.streaming().getNumberOfDisconnects()).isZero();
    }
  }

  @Test
  void givenAGatewayWithoutARouteForAMoment_whenItHasOneAgain_thenTheFeedIsRead() {
    missingRoutes.set(2);
    try (SourceMetrics metrics =
            new SourceMetrics(new BeanNames("route", 0, Map.of()), List.of(), Clock.systemUTC());
        FeedReader reader = reader(metrics)) {
      await().atMost(PATIENCE).until(() -> reader.take() != null);
    }
  }

  /** This happens when a worker's plugin folder is replaced while it runs. */
  @Test
  void givenAnErrorThatEndsTheReading_whenTaken_thenTheTaskLearnsOfIt() {
    page = ROW;
    try (SourceMetrics metrics =
            new SourceMetrics(new BeanNames("error", 0, Map.of()), List.of(), Clock.systemUTC());
        FeedReader reader = reader(metrics)) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThatThrownBy(reader::take)
                  .isInstanceOf(ConnectException.class)
                  .hasCauseInstanceOf(AssertionError.class));
    }
  }

  private FeedReader reader(SourceMetrics metrics) {
    var settings =
        SourceSettings.of(
            Map.of("name", "s", "topic.prefix", "p", "collection.include.list", "User"));
    var rows =
        new RowReader(
            new VersionSchemas(
                settings,
                id -> {
                  throw new AssertionError(id);
                }));
    var query =
        new ChangeQuery(
            "f",
            0,
            "",
            10,
            Duration.ofSeconds(10),
            List.of("User"),
            0,
            1,
            Set.of(),
            Set.of(),
            Set.of(),
            true,
            Set.of(),
            false,
            "");
    var limits = new ReadLimits(100, 1 << 20, -1, Duration.ofMillis(10));
    var client =
        new NodeClient(ClientSettings.anonymous("http://127.0.0.1:" + node.getAddress().getPort()));
    return new FeedReader("hurry", client, rows, limits, pageArrivalSignal, query, metrics);
  }
}
