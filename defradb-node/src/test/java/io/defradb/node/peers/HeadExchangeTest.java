package io.defradb.node.peers;

import static io.defradb.node.testing.TestNodes.graphql;
import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Complete nodes that compare and exchange their documents over sockets. */
@Tag("slow")
class HeadExchangeTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int DOCUMENTS = 300;

  @TempDir Path root;

  private static JsonNode json(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  private static String digest(DefraNode node) throws Exception {
    return json(sendRequest(node, "GET", "/api/v0/p2p/digest?collections=User", "")).toString();
  }

  private static JsonNode compare(DefraNode node, JsonNode peer, String more) throws Exception {
    return json(sendRequest(node, "POST", "/api/v0/p2p/compare", "{\"Info\":" + peer + more + "}"));
  }

  @Test
  void givenASubscription_whenThePeerConnects_thenItsExistingDocumentsArrive() throws Exception {
    try (DefraNode writer =
        DefraNode.start(TestNodes.networked(root.resolve("writer"), List.of()))) {
      sendRequest(writer, "POST", "/api/v0/schema", "type User { name: String }");
      String inputs =
          IntStream.range(0, DOCUMENTS)
              .mapToObj(i -> "{name: \\\"u" + i + "\\\"}")
              .collect(Collectors.joining(","));
      graphql(writer, "mutation { create_User(input: [" + inputs + "]) { _docID } }");
      JsonNode info = json(sendRequest(writer, "GET", "/api/v0/p2p/info", ""));
      String address = info.get("Addrs").get(0).asText() + "/p2p/" + info.get("ID").asText();
      NodeConfig config = TestNodes.networked(root.resolve("reader"), List.of(address));
      try (DefraNode reader = DefraNode.start(config)) {
        sendRequest(reader, "POST", "/api/v0/schema", "type User { name: String }");
        assertThat(digest(reader)).isNotEqualTo(digest(writer));
        JsonNode missing = compare(reader, info, "");
        assertThat(missing).hasSize(DOCUMENTS);
        assertThat(missing.get(0).get("Here")).isEmpty();
        assertThat(missing.get(0).get("There")).hasSize(1);
        assertThat(compare(reader, info, ",\"Collections\":[\"User\"],\"Limit\":7")).hasSize(7);
        sendRequest(reader, "POST", "/api/v0/schema", "type Task { name: String }");
        JsonNode rest = compare(reader, info, "");
        assertThat(rest).hasSize(DOCUMENTS + 1);
        assertThat(rest.get(0).get("Collection").asText()).isEqualTo("Task");
        assertThat(rest.get(0).get("Error").asText()).contains("the peer does not have");
        String task = "{\"Info\":" + info + ",\"Collections\":[\"Task\"]}";
        assertThat(sendRequest(reader, "POST", "/api/v0/p2p/compare", task).body())
            .contains("the peer does not have the collection");
        sendRequest(reader, "POST", "/api/v0/p2p/collections", "[\"User\"]");
      }
      try (DefraNode reader = DefraNode.start(config)) {
        await()
            .atMost(LIMIT)
            .untilAsserted(() -> assertThat(digest(reader)).isEqualTo(digest(writer)));
        assertThat(compare(reader, info, ",\"Collections\":[\"User\"]")).isEmpty();
      }
    }
  }

  @Test
  void givenInvalidRequests_thenTheErrorsNameTheReason() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.networked(root, List.of()))) {
      assertThat(sendRequest(node, "GET", "/api/v0/p2p/digest?collections=Nothing", "").body())
          .contains("collection not found");
      assertThat(sendRequest(node, "POST", "/api/v0/p2p/compare", "{\"Limit\":0}").body())
          .contains("the limit is out of range");
      assertThat(sendRequest(node, "POST", "/api/v0/p2p/compare", "{}").statusCode())
          .isEqualTo(400);
    }
  }
}
