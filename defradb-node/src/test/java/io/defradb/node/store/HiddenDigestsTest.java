package io.defradb.node.store;

import static io.defradb.node.testing.SyncHub.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.node.testing.StoredDigests;
import io.defradb.node.testing.SyncHub;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of an encrypted store cannot confirm a guess of a field's value. */
@Tag("slow")
class HiddenDigestsTest {
  private static final String SDL = "type Note { n: Int text: String } type Meter { n: Int }";

  @TempDir Path root;

  @Test
  void givenWrittenReceivedEvictedAndCutBlocks_thenNoFileHasTheirDigests() throws Exception {
    StoredDigests digests;
    try (var hub = new SyncHub(root.resolve("hub"));
        var edge = new SyncHub(root.resolve("edge"))) {
      hub.start(SDL);
      edge.start(SDL);
      String keeper = hub.send("GET", "/p2p/info", "").toString();
      edge.send("POST", "/p2p/replicators", "{\"Info\":" + keeper + "}");
      String notes =
          IntStream.range(0, 500)
              .mapToObj(i -> "{n:%d,text:'t%d'}".formatted(i, i))
              .collect(Collectors.joining(","));
      edge.graphql("mutation{create_Note(input:[" + notes + "]){n}}");
      edge.graphql("mutation{create_Meter(input:{n:0}){n}}");
      for (int i = 1; i <= 50; i++) {
        edge.graphql("mutation{update_Meter(input:{n:" + i + "}){n}}");
      }
      digests = new StoredDigests(edge.graphql("{commits{cid}}"));

      edge.send("PUT", "/retention/Note", "{\"evictAfter\":\"1s\",\"keepers\":[" + keeper + "]}");
      edge.send("PUT", "/retention/Meter", "{\"keepHistory\":\"2\",\"dropUnconfirmed\":true}");
      await()
          .atMost(PATIENCE)
          .until(() -> edge.graphql("{commits{cid}}").get("commits").size() < 20);
    }

    assertThat(digests.size()).isEqualTo(3 * 500 + 2 * 51);
    assertThat(digests.foundIn(root)).isEmpty();
  }
}
