package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RefusalTest {
  /** Most routes identify the error only by its text, like the reference. */
  @Test
  void givenAConflictWithoutACode_whenItIsRead_thenItMayPass() throws IOException {
    byte[] body =
        "{\"error\":\"transaction conflict. Please retry\"}".getBytes(StandardCharsets.UTF_8);
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(400, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    node.start();
    try {
      var client =
          new DefraClient(
              new ClientSettings(
                  URI.create("http://127.0.0.1:" + node.getAddress().getPort()),
                  () -> "",
                  Duration.ofSeconds(30),
                  Duration.ofSeconds(30)));
      NodeRefusal refusal =
          catchThrowableOfType(NodeRefusal.class, () -> client.addSchema("type A { n: Int }"));
      assertThat(refusal.code()).isEqualTo(ErrorCode.TXN_CONFLICT);
    } finally {
      node.stop(0);
    }
  }
}
