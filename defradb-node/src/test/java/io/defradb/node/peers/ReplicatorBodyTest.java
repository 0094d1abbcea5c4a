package io.defradb.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatorBodyTest {
  private static final String FIELD = "json: cannot unmarshal number into Go struct field ";

  @TempDir Path root;

  /** Up to the remedy, the texts are those of the reference v0.19.0 for the same bodies. */
  @Test
  void givenAValueOfTheWrongType_whenAReplicatorIsSetOrDeleted_thenTheErrorNamesIt()
      throws Exception {
    Map<String, String> errors = new LinkedHashMap<>();
    errors.put(
        "5",
        "json: cannot unmarshal number into Go value of type http.ReplicatorParams"
            + "; give a JSON object");
    errors.put(
        "{\"Info\":5}",
        FIELD + "ReplicatorParams.Info of type peer.addrInfoJson" + "; give a JSON object");
    errors.put(
        "{\"Info\":{\"ID\":5}}",
        FIELD + "ReplicatorParams.Info.ID of type string" + "; give a JSON string");
    errors.put(
        "{\"Info\":{\"Addrs\":5}}",
        FIELD + "ReplicatorParams.Info.Addrs of type []string" + "; give a JSON array");
    errors.put(
        "{\"Info\":{\"Addrs\":[5]}}",
        FIELD + "ReplicatorParams.Info.Addrs of type string" + "; give a JSON string");
    errors.put(
        "{\"Collections\":5}",
        FIELD + "ReplicatorParams.Collections of type []string" + "; give a JSON array");
    errors.put("{\"Info\":null}", "empty peer ID");
    errors.put("{}", "empty peer ID");
    try (DefraNode node = DefraNode.start(TestNodes.networked(root, List.of()))) {
      for (Map.Entry<String, String> expected : errors.entrySet()) {
        for (String method : List.of("POST", "DELETE")) {
          var response =
              TestNodes.sendRequest(node, method, "/api/v0/p2p/replicators", expected.getKey());
          assertThat(response.statusCode()).isEqualTo(400);
          assertThat(response.body().strip())
              .isEqualTo("{\"error\":\"" + expected.getValue() + "\"}");
        }
      }
    }
  }
}
