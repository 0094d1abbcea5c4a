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
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of which one cannot be dialled, so that they need a relay. */
@Tag("slow")
class RelayedReplicationTest {
  private static final String SCHEMA = "type Note { text: String }";
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int NOTES = 60;

  /** More in all than a relay forwards in one connection. */
  private static final String TEXT = "x".repeat(5000);

  @TempDir Path root;

  private DefraNode start(String name, List<String> addresses, NodeConfig.Reach reach)
      throws Exception {
    NodeConfig other = TestNodes.networked(root.resolve(name), List.of());
    var net =
        new NodeConfig.Net(
            true,
            addresses,
            List.of(),
            true,
            false,
            true,
            List.of(Duration.ofSeconds(1)),
            null,
            false,
            reach,
            NodeConfig.Topics.DEFAULT);
    DefraNode node =
        DefraNode.start(
            new NodeConfig(
                other.rootDirectory(),
                other.api(),
                other.store(),
                other.keys(),
                net,
                other.acp(),
                5,
                true,
                null));
    sendRequest(node, "POST", "/api/v0/schema", SCHEMA);
    return node;
  }

  private static JsonNode get(DefraNode node, String path) throws Exception {
    return new ObjectMapper().readTree(sendRequest(node, "GET", "/api/v0/p2p/" + path, "").body());
  }

  @Test
  void givenANodeThatCannotBeDialled_whenItHasARelay_thenDocumentsReachItInSeveralConnections()
      throws Exception {
    List<String> local = List.of("/ip4/127.0.0.1/tcp/0");
    try (DefraNode relay =
        start("relay", local, new NodeConfig.Reach(List.of(), true, false, false, false, null))) {
      JsonNode at = get(relay, "info");
      String address = at.get("Addrs").get(0).asText() + "/p2p/" + at.get("ID").asText();
      try (DefraNode hidden =
              start(
                  "hidden",
                  List.of(),
                  new NodeConfig.Reach(List.of(address), false, false, false, false, null));
          DefraNode source =
              start(
                  "source",
                  local,
                  new NodeConfig.Reach(List.of(), false, false, false, false, null))) {
        await()
            .atMost(PATIENCE)
            .untilAsserted(() ->
                assertThat(get(hidden, "info").get("Addrs").toString())
                    .contains(address + "/p2p-circuit"));
        for (int i = 0; i < NOTES; i++) {
          graphql(
              source,
              "mutation { create_Note(input: {text: \\\"" + i + TEXT + "\\\"}) { _docID } }");
        }
        String target = "{\"Info\":" + get(hidden, "info") + ",\"Collections\":[\"Note\"]}";
        assertThat(sendRequest(source, "POST", "/api/v0/p2p/replicators", target).statusCode())
            .isEqualTo(200);
        String id = get(source, "info").get("ID").asText();
        await() // a relayed peer is not local, even over loopback
            .atMost(PATIENCE)
            .until(
                () -> get(source, "status").toString().contains("admission set " + id + " Note"));
        assertThat(graphql(hidden, "{ Note { _docID } }")).doesNotContain("bae-");
        sendRequest(
            hidden,
            "POST",
            "/api/v0/p2p/admissions",
            "{\"peer\":\"" + id + "\",\"collections\":[\"Note\"]}");
        await()
            .atMost(PATIENCE)
            .untilAsserted(() ->
                assertThat(graphql(hidden, "{ Note { _docID } }").split("bae-"))
                    .hasSize(NOTES + 1));

        JsonNode reach = get(hidden, "reach");
        assertThat(reach.get("Relays").get(0).get("Error").isNull()).isTrue();
        assertThat(reach.get("Notes").toString()).contains("through 1 relay");
      }
    }
  }
}
