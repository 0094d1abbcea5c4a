package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The node determines the maximum size of a document; the client adds no limits. */
class GreatValueTest {
  /** The length of a text that exceeds Jackson's default limit. */
  private static final int TEXT_LENGTH = 20_000_001;

  private static final int NAME_LENGTH = 50_001;

  @Test
  void givenADocumentWithALargeTextAndALongName_whenItsPageIsRead_thenBothAreWhole()
      throws Exception {
    String name = "n".repeat(NAME_LENGTH);
    String text = "x".repeat(TEXT_LENGTH);
    String page =
        """
        {"feedId":"f","results":[{"seq":1,"op":"create","docID":"bae-1","collection":"A",
         "schemaVersionID":"v","after":{"%s":"%s"}}],"lastSeq":1,"newestSeq":1}\
        """
            .formatted(name, text);
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          byte[] body = page.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    node.start();
    try {
      ChangePage<JsonNode> read = client(node).changes(ChangeQueries.ANY, GreatValueTest::image);
      assertThat(read.entries().get(0).after())
          .isEqualTo(JsonNodeFactory.instance.objectNode().put(name, text));
    } finally {
      node.stop(0);
    }
  }

  private static JsonNode image(String versionId, JsonParser json) throws IOException {
    return json.readValueAsTree();
  }

  private static DefraClient client(HttpServer node) {
    return new DefraClient(
        new ClientSettings(
            URI.create("http://127.0.0.1:" + node.getAddress().getPort()),
            () -> "",
            Duration.ofMinutes(2),
            Duration.ofMinutes(2)));
  }
}
