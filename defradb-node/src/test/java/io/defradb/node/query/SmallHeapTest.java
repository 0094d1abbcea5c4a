package io.defradb.node.query;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.JavaCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends many requests at once to a node with little memory, in its own process. */
@Tag("long")
class SmallHeapTest {
  private static final int CLIENTS = 12;
  private static final int PAGES = 30;
  private static final int PAGE_CHARS = 200_000;
  private static final String ADDRESS = "Providing GraphQL endpoint at ";

  @TempDir Path folder;

  private final HttpClient client = HttpClient.newHttpClient();
  private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
  private final ExecutorService reader = Executors.newSingleThreadExecutor();
  private Process node;
  private String api;

  @BeforeEach
  void start() throws IOException {
    List<String> command =
        JavaCommand.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.defradb.cli.Main"));
    command.addAll(List.of("start", "--rootdir", folder.toString(), "--url", "127.0.0.1:0"));
    command.addAll(List.of("--no-p2p", "--no-keyring", "--no-signing", "--no-log-color"));
    node = new ProcessBuilder(command).redirectErrorStream(true).start();
    BufferedReader log = node.inputReader(StandardCharsets.UTF_8);
    String line = log.readLine();
    while (line != null && !line.contains(ADDRESS)) {
      line = log.readLine();
    }
    assertThat(line).as("the node did not start").isNotNull();
    api = line.substring(line.indexOf(ADDRESS) + ADDRESS.length()).replace("/graphql", "").strip();
    reader.execute(() -> log.lines().forEach(read -> {})); // otherwise the node would wait for one
  }

  @AfterEach
  void stop() throws InterruptedException {
    node.destroyForcibly().waitFor();
    clients.shutdownNow();
    reader.shutdownNow();
  }

  private HttpRequest post(String path, String body) {
    return HttpRequest.newBuilder(URI.create(api + path))
        .timeout(Duration.ofMinutes(2))
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  private HttpResponse<String> sendRequest(String path, String body)
      throws IOException, InterruptedException {
    return client.send(post(path, body), HttpResponse.BodyHandlers.ofString());
  }

  private static String query(String graphql) {
    return "{\"query\":\"" + graphql + "\"}";
  }

  @Test
  void givenLittleMemory_whenMuchIsQueriedAtOnce_thenEachIsAnsweredOrRefusedAndTheNodeContinues()
      throws Exception {
    sendRequest("/schema", "type Page { text: String n: Int }");
    for (int i = 0; i < PAGES; i++) {
      String text = i + "x".repeat(PAGE_CHARS);
      String page = "{\"text\":\"" + text + "\",\"n\":" + i + "}";
      assertThat(sendRequest("/collections/Page", page).statusCode()).isEqualTo(200);
    }
    String value = "v".repeat(3_000_000);
    String numbers = "1234567,".repeat(300_000) + "0";
    List<HttpRequest> others =
        List.of(
            post("/graphql", "{\"query\":\"{Page{n}}\",\"variables\":{\"x\":[" + numbers + "]}}"),
            post("/graphql", query("{Page(order:{text:ASC}){text}}")),
            post("/graphql", query("{Page(groupBy:[n]){_group{text}}}")));

    List<Future<Integer>> answers = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      HttpRequest request =
          i % 4 == 0
              ? post("/collections/Page", "{\"text\":\"" + i + value + "\"}")
              : others.get(i % 4 - 1);
      boolean isTaken = i % 5 != 0;
      answers.add(clients.submit(() -> status(request, isTaken)));
    }
    for (Future<Integer> answer : answers) {
      assertThat(answer.get()).isIn(200, 413, 503);
    }
    assertThat(node.isAlive()).isTrue();
    assertThat(sendRequest("/graphql", query("{Page(limit:1){n}}")).body()).contains("\"data\"");
  }

  @Test
  void givenADocumentOfManyLongTexts_whenItIsWritten_thenItIsStoredOrRefusedAndTheNodeContinues()
      throws Exception {
    int fields = 40;
    String types =
        IntStream.range(0, fields).mapToObj(i -> "t" + i + ": String ").collect(joining());
    sendRequest("/schema", "type Wide { " + types + "}");
    for (int chars : List.of(60_000, 300_000)) {
      String text = "\":\"" + "x".repeat(chars) + "\"";
      String document =
          IntStream.range(0, fields)
              .mapToObj(i -> "\"t" + i + text)
              .collect(joining(",", "{", "}"));
      assertThat(sendRequest("/collections/Wide", document).statusCode())
          .isEqualTo(chars < 100_000 ? 200 : 413);
    }
    assertThat(sendRequest("/graphql", query("{Wide{_docID}}")).body()).contains("bae-");
  }

  private int status(HttpRequest request, boolean isTaken)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        client.send(request, HttpResponse.BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      if (isTaken) {
        body.readAllBytes();
      }
    }
    return response.statusCode();
  }
}
