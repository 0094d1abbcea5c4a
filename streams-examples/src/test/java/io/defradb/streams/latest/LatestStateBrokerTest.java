package io.defradb.streams.latest;

import static io.defradb.streams.fixture.Events.event;
import static io.defradb.streams.fixture.Events.json;
import static io.defradb.streams.fixture.Events.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.streams.fixture.TestBroker;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LatestStateBrokerTest {
  private static final int DOCUMENTS = 30;

  /**
   * A key with a space, unlike a DocID. Requests to another instance contain the key in the path.
   */
  private static final String SPACED = "New York";

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Process> instances = new ArrayList<>();

  @AfterEach
  void stop() {
    instances.forEach(Process::destroyForcibly);
  }

  @Test
  void givenTwoInstances_whenEitherIsQueried_thenItAnswersForBoth() throws Exception {
    TestBroker broker = TestBroker.shared();
    String events = broker.topic("latest", 4);
    String table = broker.topic("latest-table", 4);
    for (int i = 0; i < DOCUMENTS; i++) {
      broker.post(events, key(docId(i)), event("c", i + 1, "{'n':" + i + "}"));
    }
    broker.post(events, key(docId(0)), event("d", 100, "{'n':0}"));
    broker.post(
        events, key(docId(0)), event("u", 101, "{'n':99}")); // late: the document stays deleted
    broker.post(events, key(SPACED), event("c", 102, "{'n':7}"));
    broker.flush();
    int[] ports = {FreePorts.next(), FreePorts.next()};
    for (int port : ports) {
      instances.add(
          broker.example(
              "latest-state",
              "--topic",
              events,
              "--table",
              table,
              "--application-id",
              events,
              "--port",
              String.valueOf(port),
              "--state-dir",
              broker.folder().resolve("state-" + port).toString()));
    }
    await()
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptions()
        .untilAsserted(() -> {
          for (int port : ports) {
            assertThat(sendRequest(port, "/count").asInt()).isEqualTo(DOCUMENTS);
            assertThat(sendRequest(port, "/count?local=true").asInt()).isBetween(1, DOCUMENTS - 1);
          }
        });
    for (int port : ports) {
      assertThat(sendRequest(port, "/documents/" + docId(0)).isNull()).isTrue();
      assertThat(sendRequest(port, "/documents/bae-nobody").isNull()).isTrue();
      for (int i = 1; i < DOCUMENTS; i++) {
        assertThat(sendRequest(port, "/documents/" + docId(i))).isEqualTo(json("{'n':" + i + "}"));
      }
      var range = JsonNodeFactory.instance.arrayNode();
      for (int i = 10; i < 15; i++) {
        range.addObject().put("_docID", docId(i)).put("n", i);
      }
      String path = "/documents?from=" + docId(10) + "&to=" + docId(20) + "&limit=5";
      assertThat(sendRequest(port, path)).isEqualTo(range);
      assertThat(sendRequest(port, "/documents?limit=no").has("error")).isTrue();
      assertThat(sendRequest(port, "/documents/" + SPACED.replace(" ", "%20")))
          .isEqualTo(json("{'n':7}"));
      assertThat(pages(port)).hasSize(DOCUMENTS).isSorted();
    }
  }

  /**
   * Returns all DocIDs, requested in pages of four; each page starts at the end of the previous
   * one.
   */
  private List<String> pages(int port) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>();
    List<String> page = sendRequest(port, "/documents?limit=4").findValuesAsText("_docID");
    while (page.size() > 1) {
      all.addAll(page.subList(0, page.size() - 1));
      String last = page.get(page.size() - 1);
      String path = "/documents?limit=4&from=" + last.replace(" ", "%20");
      page = sendRequest(port, path).findValuesAsText("_docID");
    }
    all.addAll(page);
    return all;
  }

  private static String docId(int number) {
    return "bae-" + (100 + number);
  }

  private JsonNode sendRequest(int port, String path) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    var answer =
        http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    return new ObjectMapper().readTree(answer.body());
  }
}
