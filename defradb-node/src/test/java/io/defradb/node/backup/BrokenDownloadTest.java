package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.backup.s3.S3Target;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Downloads from a server that breaks its connections. */
class BrokenDownloadTest {
  @Test
  void givenAResponseThatEndsHalfwayAndThenAnError_thenTheDownloadIsRepeated() throws IOException {
    byte[] content = new byte[100_000];
    new Random(1).nextBytes(content);
    var requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          int number = requests.incrementAndGet();
          exchange.sendResponseHeaders(number == 2 ? 503 : 200, content.length);
          try (OutputStream body = exchange.getResponseBody()) {
            body.write(content, 0, number == 1 ? content.length / 2 : content.length);
          }
        });
    server.start();
    Map<String, String> variables =
        Map.of(
            "AWS_ENDPOINT_URL",
            "http://127.0.0.1:" + server.getAddress().getPort(),
            "AWS_ACCESS_KEY_ID",
            "a",
            "AWS_SECRET_ACCESS_KEY",
            "b");

    try (var target =
        new S3Target(
            "s3://bucket", name -> Optional.ofNullable(variables.get(name)), warning -> {})) {
      assertThat(target.get("chunks/a")).isEqualTo(content);
      assertThat(requests).hasValue(3);
    } finally {
      server.stop(0);
    }
  }
}
