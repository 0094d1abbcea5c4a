package io.defradb.node.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Go node, given as {@code -Dreference=<path>}, beside an edge that forgets. */
@Tag("slow")
class ReferenceRetentionTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path root;

  @Test
  void givenAnEdgeThatEvicts_thenTheGoNodeKeepsEverythingAndItsUpdatesReachTheHub()
      throws Exception {
    try (var fleet = new MixedFleet(root)) {
      MixedFleet.Peer go = fleet.reference();
      MixedFleet.Peer hub = fleet.startNode();
      MixedFleet.Peer edge = fleet.startNode();
      edge.replicateTo(hub);
      edge.replicateTo(go);
      go.replicateTo(edge);
      edge.send(
          "PUT", "/retention/User", "{\"evictAfter\":\"1s\",\"keepers\":[" + hub.info() + "]}");
      List<String> docIds =
          IntStream.range(0, 20).mapToObj(i -> edge.create("{n:" + i + ",points:1}")).toList();
      await().atMost(PATIENCE).until(() -> edge.count() == 0 && go.count() == 20);

      go.update(docIds.get(0), "{points:10}");
      go.delete(docIds.get(1));

      MixedFleet.awaitEqual(go, hub);
      await().atMost(PATIENCE).until(() -> edge.count() == 0);
      assertThat(hub.count()).isEqualTo(19);
    }
  }

  /** With twenty or more fields, the Go node lists the heads of other fields as parents. */
  @Test
  void givenACutHistory_whenTheGoNodeDeliversLateCommitsOfAWideType_thenAllNodesAgree()
      throws Exception {
    try (var fleet = new MixedFleet(root)) {
      MixedFleet.Peer go = fleet.reference();
      MixedFleet.Peer hub = fleet.startNode();
      MixedFleet.Peer edge = fleet.startNode();
      List<MixedFleet.Peer> all = List.of(go, hub, edge);
      all.forEach(node ->
          node.post(
              "/schema",
              "type Wide {a: Float @crdt(type: pncounter) b: Float @crdt(type: pncounter)"
                  + fields(": Int @crdt(type: pncounter)")
                  + "}"));
      edge.replicateTo(hub, "Wide");
      edge.replicateTo(go, "Wide");
      edge.graphql("mutation{create_Wide(input:{a:1 b:1" + fields(":1") + "}){a}}");
      IntStream.range(0, 4).forEach(i -> update(edge, fields(":1")));
      await().atMost(PATIENCE).until(() -> values(go).equals(values(edge)));
      update(go, "a:0.5 b:0.5");
      update(go, fields(":100"));
      IntStream.range(0, 10).forEach(i -> update(edge, i % 2 == 0 ? "a:1 b:1" : fields(":1")));
      edge.send(
          "PUT", "/retention/Wide", "{\"keepHistory\":\"1\",\"keepers\":[" + hub.info() + "]}");
      await().atMost(PATIENCE).until(() -> edge.commits().size() * 2 < hub.commits().size());

      go.replicateTo(edge, "Wide");

      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(values(edge))
                  .contains("\"a\":6.5", "\"f10\":110")
                  .isEqualTo(values(hub))
                  .isEqualTo(values(go)));
    }
  }

  private static String fields(String suffix) {
    return IntStream.range(10, 35).mapToObj(i -> " f" + i + suffix).collect(Collectors.joining());
  }

  private static void update(MixedFleet.Peer node, String input) {
    node.graphql("mutation{update_Wide(input:{" + input + "}){a}}");
  }

  private static String values(MixedFleet.Peer node) {
    return node.graphql("query{Wide{a b" + fields("") + "}}").toString();
  }
}
