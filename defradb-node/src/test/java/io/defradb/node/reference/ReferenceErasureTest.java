package io.defradb.node.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Go node, given as {@code -Dreference=<path>}, beside a node that erases. */
@Tag("slow")
class ReferenceErasureTest {
  @TempDir Path root;

  @Test
  void givenAnErasure_whenTheGoNodeUpdatesItsCopy_thenItDoesNotReturnAndOtherChangesArrive()
      throws Exception {
    try (var fleet = new MixedFleet(root)) {
      MixedFleet.Peer go = fleet.reference();
      MixedFleet.Peer node = fleet.startNode();
      go.replicateTo(node);
      node.replicateTo(go);
      String ann = go.create("{n:1,points:1}");
      MixedFleet.awaitEqual(go, node);

      node.post("/erasure/orders", "{\"collection\":\"User\",\"docIDs\":[\"" + ann + "\"]}");
      go.update(ann, "{points:10}");
      go.create("{n:2}");
      node.create("{n:3}");

      await()
          .atMost(MixedFleet.PATIENCE)
          .untilAsserted(() -> {
            assertThat(go.count()).isEqualTo(3);
            assertThat(node.count()).isEqualTo(2);
            assertThat(node.sendRequest("GET", "/erasure/orders", "").body())
                .contains("\"complete\":false", "\"confirmed\":1", "\"unsupported\":1");
          });
      assertThat(node.users()).noneMatch(user -> user.contains(ann));
      assertThat(node.commits()).noneMatch(commit -> commit.contains(ann));
    }
  }
}
