package io.defradb.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Console;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends more documents than one request takes, to a server that responds like a node. */
class DocumentUploadTest {
  private static final int DOCUMENTS = 30_001;
  private static final int REQUESTS = 31;

  @TempDir Path folder;

  /** The next responses, as a status and a body; afterwards the server accepts everything. */
  private final Queue<Map.Entry<Integer, String>> answers = new ArrayDeque<>();

  private final List<String> bodies = new ArrayList<>();
  private final Map<String, List<String>> flags = new HashMap<>();
  private final List<String> queries = new ArrayList<>();
  private HttpServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          queries.add(String.valueOf(exchange.getRequestURI().getQuery()));
          Map.Entry<Integer, String> answer = answers.isEmpty() ? accepted() : answers.remove();
          byte[] body = answer.getValue().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(answer.getKey(), body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    flags.put("url", List.of("127.0.0.1:" + server.getAddress().getPort()));
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  @Test
  void givenABusyNode_whenDocumentsAreSent_thenTheSameRequestIsRepeated() throws Exception {
    answers.add(accepted());
    answers.add(Map.entry(503, "{\"error\":\"the node is busy, try again\"}"));
    answers.add(Map.entry(502, "<html>"));
    upload();
    assertThat(bodies).hasSize(REQUESTS + 2);
    assertThat(bodies.get(1)).startsWith("[\n{\"n\":1000},\n{").isEqualTo(bodies.get(3));
    assertThat(queries).startsWith("null", "null", "skipEqual=true", "skipEqual=true", "null");
  }

  /** Unlike other requests, it must not run twice. */
  @Test
  void givenATransaction_whenTheNodeIsBusy_thenTheRequestIsNotRepeated() {
    flags.put("tx", List.of("7"));
    answers.add(Map.entry(503, "{\"error\":\"the node is busy, try again\"}"));
    assertThatThrownBy(this::upload).hasMessageEndingWith("the node is busy, try again");
    assertThat(bodies).hasSize(1);
  }

  @Test
  void givenADocumentThatIsRefused_thenItsPlaceIsThatAmongAllDocuments() {
    answers.add(accepted());
    answers.add(accepted());
    answers.add(
        Map.entry(400, "{\"error\":\"wrong type. Field: n, Document: 12 of 1000, Line: 13\"}"));
    assertThatThrownBy(this::upload)
        .hasMessage(
            "2000 documents are stored; repeat the command with --skip-existing to create the others: wrong type. Field:"
                + " n, Document: 2012, Line: 2012");
  }

  private static Map.Entry<Integer, String> accepted() {
    return Map.entry(200, "{\"Created\":1000,\"Existing\":0}");
  }

  private void upload() throws Exception {
    var documents = new StringBuilder();
    for (int i = 0; i < DOCUMENTS; i++) {
      documents.append("{\"n\":").append(i).append("}\n");
    }
    var in = new ByteArrayInputStream(documents.toString().getBytes(StandardCharsets.UTF_8));
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var console = new Console(in, nowhere, nowhere, Map.of(), folder);
    var call = new Call(console, List.of("defradb", "client"), List.of("-"), flags);
    try (DocumentArguments all = DocumentArguments.of(call)) {
      new DocumentUpload(
              NodeCall.of(call), "/collections/U", Map.of(), nowhere, Duration.ofMillis(1))
          .send(all);
    }
  }
}
