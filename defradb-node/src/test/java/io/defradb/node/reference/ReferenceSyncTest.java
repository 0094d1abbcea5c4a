package io.defradb.node.reference;

import static io.defradb.node.reference.MixedFleet.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.embedded.DocumentCollection;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncBuilder;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.node.testing.SyncHub;
import io.defradb.objects.Id;
import io.defradb.objects.TypedCollection;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Syncs an embedded database with the Go node, given as {@code -Dreference=<path>}. */
@Tag("slow")
class ReferenceSyncTest {
  @TempDir Path root;

  @Test
  void givenAGoNode_whenBothSidesWriteOnlineAndOffline_thenBothHaveEverything() throws Exception {
    try (var fleet = new MixedFleet(root);
        var device = EmbeddedDatabase.builder().open()) {
      MixedFleet.Peer hub = fleet.reference();
      device.addSchema(MixedFleet.SDL);
      DocumentCollection users = device.collection("User");
      SyncBuilder builder = device.sync().with(hub.address()).pushAndPull("User");
      IntStream.range(0, 300).forEach(i -> users.create(Map.of("n", i)));
      String shared = users.create(Map.of("name", "Ada", "points", 1));
      try (Sync sync = builder.start()) {
        sync.awaitSynced(PATIENCE);
        assertThat(hub.count()).isEqualTo(301);
        String live = hub.create("{name:\"live\"}");
        await().atMost(PATIENCE).until(() -> users.get(live).isPresent());
      }
      hub.update(shared, "{points:10}");
      users.update(shared, Map.of("name", "Grace"));
      String missed = hub.create("{name:\"missed\"}");

      Sync sync = builder.start();
      sync.awaitSynced(PATIENCE);
      assertThat(users.get(shared).orElseThrow()).containsEntry("points", 11L);
      assertThat(hub.users()).anyMatch(user -> user.contains("Grace"));
      assertThat(sync.status().warnings())
          .extracting(SyncProblem::cause)
          .containsExactly("unlisted_documents");
      hub.post(
          "/p2p/replicators",
          "{\"Info\":{\"ID\":\"" + sync.peerId() + "\"},\"Collections\":[\"User\"]}");
      await().atMost(PATIENCE).until(() -> users.get(missed).isPresent());
    }
  }

  record Task(@Id String id, BigDecimal cost, Instant at, List<String> tags) {}

  @Test
  void givenTheSdlOfAClassOnAGoNode_whenBothSidesWrite_thenTheObjectsAreFoundByTheirIds()
      throws Exception {
    try (var fleet = new MixedFleet(root);
        var device = EmbeddedDatabase.builder().open()) {
      MixedFleet.Peer hub = fleet.reference();
      TypedCollection<Task> tasks = device.collection(Task.class);
      hub.post(
          "/schema", tasks.sdl().replace("@key(fields: [\"id\"])", "").replace("@decimal", ""));
      tasks.save(new Task("a", new BigDecimal("1.50"), Instant.EPOCH, List.of("x")));
      device.sync().with(hub.address()).pushAndPull(tasks).start().awaitSynced(PATIENCE);
      assertThat(hub.graphql("query{Task{cost}}").findValuesAsText("cost")).containsExactly("1.50");

      hub.graphql("mutation{create_Task(input:{id:\"b\"}){id}}");
      await().atMost(PATIENCE).until(() -> tasks.get("b").isPresent());

      hub.graphql(
          "mutation{create_Task(input:[{id:\"c\",cost:\"10\"},{id:\"d\",cost:\"unknown\"}]){id}}");
      await().atMost(PATIENCE).until(() -> tasks.count() == 4);
      assertThat(device.execute("{Task(order:{cost:DESC},limit:3){cost}}").json())
          .containsSubsequence("unknown", "10", "1.50");
      assertThat(device.execute("{_sum(Task:{field:cost})}").json()).contains("not a number");
      assertThat(device.execute("{_sum(Task:{field:cost,filter:{cost:{_gt:0}}})}").json())
          .contains("11.50");
    }
  }

  @Test
  void givenAGoNodeWithoutTheType_whenItAcknowledgesPushes_thenTheyStayPending() throws Exception {
    try (var fleet = new MixedFleet(root);
        var device = EmbeddedDatabase.builder().open()) {
      MixedFleet.Peer hub = fleet.reference();
      device.addSchema(SyncHub.NOTE);
      device.collection("Note").create(Map.of("text", "a"));
      Sync sync = device.sync().with(hub.address()).push("Note").start();
      assertThatThrownBy(() -> sync.awaitSynced(Duration.ofSeconds(5)))
          .hasMessageContaining("Pending: 1");
      await()
          .atMost(PATIENCE)
          .until(() -> sync.status().problems().toString().contains("same type"));

      hub.post("/schema", SyncHub.NOTE);
      sync.awaitSynced(PATIENCE);
      assertThat(hub.graphql("query{Note{text}}").get("Note")).hasSize(1);
    }
  }
}
