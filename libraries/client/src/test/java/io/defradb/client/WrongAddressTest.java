package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Error messages for a wrong address. */
class WrongAddressTest {
  @Test
  void givenNobodyAtThePort_whenQueried_thenItSaysThatTheConnectionWasRefused() throws Exception {
    int port = FreePorts.next();
    assertThatThrownBy(() -> client("http://127.0.0.1:" + port).changesInfo())
        .hasMessage(
            "no response from the node. URL: http://127.0.0.1:%d, Reason: connection refused",
            port);
  }

  @Test
  void givenAnUnknownHost_whenQueried_thenItSaysSo() {
    assertThatThrownBy(() -> client("http://nowhere.invalid:9181").changesInfo())
        .hasMessageEndingWith("Reason: unknown host name");
  }

  @ParameterizedTest
  @CsvSource({"404, {}", "200, {}", "200, <html>"})
  void givenAnotherServer_whenAFeedIsRequired_thenItIsNoNode(int status, String body)
      throws Exception {
    HttpServer other = server(status, body);
    try {
      assertThatThrownBy(() -> client(other).requireFeed())
          .hasMessageMatching("(not a DefraDB node|the node's response is not JSON).*");
    } finally {
      other.stop(0);
    }
  }

  @Test
  void givenANodeWithAFeed_whenItIsRequired_thenNothingIsWrong() throws Exception {
    HttpServer node = server(200, "{\"feedId\":\"f\"}");
    try {
      assertThatCode(() -> client(node).requireFeed()).doesNotThrowAnyException();
    } finally {
      node.stop(0);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<html>",
        "",
        "{}",
        "{\"results\":[{\"kind\":\"other\"}]}",
        "{\"results\":[{\"op\":\"other\"}]}"
      })
  void givenAnAnswerThatIsNoPage_whenChangesAreRead_thenItSaysSo(String body) throws Exception {
    HttpServer other = server(200, body);
    try {
      assertThatThrownBy(() -> client(other).changes(ChangeQueries.ANY, (id, image) -> id))
          .hasMessageStartingWith("the node's response is not a page of changes");
    } finally {
      other.stop(0);
    }
  }

  private static HttpServer server(int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static DefraClient client(HttpServer server) {
    return client("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private static DefraClient client(String url) {
    return new DefraClient(
        new ClientSettings(
            URI.create(url), () -> "", Duration.ofSeconds(30), Duration.ofSeconds(30)));
  }
}
