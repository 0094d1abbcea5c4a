package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Vectors in documents, created by a local server with Ollama's API. */
class EmbeddingTest {
  @TempDir Path root;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer provider;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.createContext(
        "/embeddings",
        exchange -> {
          String request =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          requests.add(request);
          if (request.contains("unanswered")) {
            return;
          }
          boolean isLong = request.contains("long");
          byte[] answer =
              (isLong ? "{\"error\":\"too long\"}" : "{\"embedding\":[3,4]}")
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(isLong ? 400 : 200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    provider.start();
    node = DefraNode.start(TestNodes.inMemory(root));
    String url = "http://127.0.0.1:" + provider.getAddress().getPort();
    String sdl =
        "type T {s: String n: Int other: String v: [Float32!] @constraints(size: 2)"
            + " @embedding(fields: [\"s\", \"n\"], provider: \"ollama\", model: \"m\", url: \""
            + url
            + "\")}";
    assertThat(sendRequest(node, "POST", "/api/v0/schema", sdl).statusCode()).isEqualTo(200);
  }

  @AfterEach
  void stop() {
    node.close();
    provider.stop(0);
  }

  private String answer(String request) throws Exception {
    return graphql(node, request.replace("'", "\\\"")).replace("\"", "'");
  }

  @Test
  void givenSourceFields_whenADocumentIsCreatedAndChanged_thenItsVectorIsMadeOfThemAll()
      throws Exception {
    assertThat(answer("mutation{create_T(input:{s:'a', n:1}){v}}"))
        .isEqualTo("{'data':{'create_T':[{'v':[0.6,0.8]}]}}");
    assertThat(answer("mutation{update_T(input:{n:2}){v}}"))
        .isEqualTo("{'data':{'update_T':[{'v':[0.6,0.8]}]}}");
    assertThat(requests)
        .containsExactly(
            "{\"model\":\"m\",\"prompt\":\"a\\n1\\n\"}",
            "{\"model\":\"m\",\"prompt\":\"a\\n2\\n\"}");
    assertThat(answer("{commits(fieldName:'v'){height}}"))
        .isEqualTo("{'data':{'commits':[{'height':2},{'height':1}]}}");
    assertThat(answer("{T{_similarity(v:{vector:[1,0]})}}")).contains("0.6");
  }

  @Test
  void givenARecordWhoseKeyIsASourceField_whenItComesTwice_thenOneVectorIsMadeAndItIsFoundAgain()
      throws Exception {
    assertThat(ingest(0)).contains("\"created\"");
    assertThat(ingest(1)).contains("\"unchanged\"");
    assertThat(requests).containsExactly("{\"model\":\"m\",\"prompt\":\"a\\n1\\n\"}");
    assertThat(answer("{T{n s v}}")).isEqualTo("{'data':{'T':[{'n':1,'s':'a','v':[0.6,0.8]}]}}");
  }

  private String ingest(int offset) throws Exception {
    String batch =
        """
        {"position":{"sink":"s","clusterId":"","topic":"t","topicId":"","partition":0},
         "operations":[{"op":"upsert","collection":"T","offset":%d,
                        "key":{"s":"a"},"document":{"n":1}}]}
        """;
    return sendRequest(node, "POST", "/api/v0/ingest", batch.formatted(offset)).body();
  }

  @Test
  void givenAVectorOrNoSourceField_whenWritten_thenNobodyIsQueried() throws Exception {
    assertThat(answer("mutation{create_T(input:{s:'a', v:[1,0]}){v}}"))
        .isEqualTo("{'data':{'create_T':[{'v':[1,0]}]}}");
    answer("mutation{update_T(input:{other:'x'}){v}}");
    assertThat(requests).isEmpty();
  }

  @Test
  void givenAProviderThatIsGone_whenADocumentIsCreated_thenNothingIsWrittenAndTheTextSaysWhy()
      throws Exception {
    provider.stop(0);
    assertThat(answer("mutation{create_T(input:{s:'a'}){v}}"))
        .contains("couldn't send request: the embedding provider cannot be reached");
    assertThat(answer("{T{s}}")).isEqualTo("{'data':{'T':[]}}");
  }

  @Test
  void givenATextThatTheProviderRejects_whenIngested_thenItsOperationIsNamed() throws Exception {
    String batch =
        """
        {"position":{"sink":"s","clusterId":"","topic":"t","topicId":"","partition":0},
         "operations":[{"op":"upsert","collection":"T","offset":0,"key":{"s":"a"},"document":{}},
                       {"op":"upsert","collection":"T","offset":1,"key":{"s":"long"},"document":{}}]}
        """;
    var response = sendRequest(node, "POST", "/api/v0/ingest", batch);
    assertThat(response.statusCode()).isEqualTo(422);
    assertThat(response.body()).contains("Reason: too long", "\"operation\":1");
  }

  @Test
  void givenAMutationThatWaitsForTheProvider_whenItsClientLeaves_thenItEnds() throws Exception {
    String body = "{\"query\":\"mutation{create_T(input:{s:\\\"unanswered\\\"}){s}}\"}";
    String head = "POST /api/v0/graphql HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n";
    try (var client = new Socket(InetAddress.getLoopbackAddress(), node.httpAddress().getPort())) {
      client
          .getOutputStream()
          .write((head.formatted(body.length()) + body).getBytes(StandardCharsets.UTF_8));
      await().until(() -> requests.size() == 1);
    }
    await()
        .until(() ->
            sendRequest(node, "GET", "/metrics", "")
                .body()
                .contains("\ndefradb_queries_abandoned_total 1"));
    assertThat(requests).hasSize(1);
  }
}
