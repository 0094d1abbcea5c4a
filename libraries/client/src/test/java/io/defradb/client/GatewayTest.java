package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.defradb.error.ErrorCode.Category;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway between the client and the node. */
class GatewayTest {
  private static final int HANG_UP = 0;

  private final List<String> paths = new CopyOnWriteArrayList<>();
  private HttpServer gateway;
  private volatile int status = 200;
  private volatile String retryAfter = "";

  @BeforeEach
  void start() throws Exception {
    gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    gateway.createContext(
        "/",
        exchange -> {
          paths.add(exchange.getRequestURI().toString());
          if (status == HANG_UP) {
            exchange.close();
            return;
          }
          if (!retryAfter.isEmpty()) {
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
          }
          byte[] body = "{}".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    gateway.start();
  }

  @AfterEach
  void stop() {
    gateway.stop(0);
  }

  private DefraClient client(String path) {
    String url = "http://127.0.0.1:" + gateway.getAddress().getPort() + path;
    return new DefraClient(ClientSettings.anonymous(url));
  }

  @ParameterizedTest
  @CsvSource({
    "'', ''",
    "/, ''",
    "/defra/node1, /defra/node1",
    "/defra/node1/, /defra/node1",
    "/a%20b, /a%20b",
    "/defra/api/v0, /defra",
    "/api/v0/, ''",
    "/api/v0/graphql, ''",
    "/defra/api/v0/graphql/, /defra",
    "/api/v0x, /api/v0x"
  })
  void givenANodeBehindAPath_whenItIsQueried_thenEachRequestHasThatPath(String path, String before)
      throws Exception {
    DefraClient client = client(path);
    client.changesInfo();
    client.isHealthy();
    assertThat(paths).containsExactly(before + "/api/v0/changes/info", before + "/health-check");
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 425, 429, 502, 503, 504, 520, 522, 525, 530, 599})
  void givenAGatewayWithoutItsNode_whenItAnswers_thenTheRequestMaySucceedLater(int status) {
    this.status = status;
    assertThat(refusal().code().category()).isEqualTo(Category.RETRY);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 405, 501, 505})
  void givenARequestThatIsNeverTaken_whenItIsRefused_thenItIsNotSentAgain(int status) {
    this.status = status;
    assertThat(refusal().code().category()).isEqualTo(Category.INVALID);
  }

  @ParameterizedTest
  @CsvSource({"'', 0", "7, 7", "soon, 0", "-1, 0", "99999, 600"})
  void givenARetryAfter_whenTheRequestIsRefused_thenTheRefusalSaysHowLongToWait(
      String header, long seconds) {
    status = 429;
    retryAfter = header;
    assertThat(refusal().retryAfter()).isEqualTo(Duration.ofSeconds(seconds));
  }

  @Test
  void givenARetryAfterWithADate_whenTheRequestIsRefused_thenItIsTheTimeUntilThen() {
    status = 503;
    retryAfter =
        DateTimeFormatter.RFC_1123_DATE_TIME.format(
            Instant.now().plusSeconds(120).atOffset(ZoneOffset.UTC));
    assertThat(refusal().retryAfter()).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(120));
  }

  @Test
  void givenAPasswordInTheAddress_whenTheGatewayHangsUp_thenTheMessageDoesNotShowIt() {
    status = HANG_UP;
    int port = gateway.getAddress().getPort();
    var client = new DefraClient(ClientSettings.anonymous("http://ann:secret@127.0.0.1:" + port));
    assertThatThrownBy(client::changesInfo)
        .hasMessageContaining("URL: http://***@127.0.0.1:" + port + ",");
  }

  private NodeRefusal refusal() {
    return catchThrowableOfType(NodeRefusal.class, () -> client("").changesInfo());
  }
}
