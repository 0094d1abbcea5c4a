package io.defradb.node.embedded;

import static io.defradb.node.testing.SyncHub.NOTE;
import static io.defradb.node.testing.SyncHub.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.db.retention.StorageReport;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.RetentionBuilder;
import io.defradb.embedded.sync.Sync;
import io.defradb.node.testing.SyncHub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bounds an embedded database whose keeper is a node. */
@Tag("slow")
class EmbeddedRetentionTest {
  @TempDir Path root;
  private EmbeddedDatabase device;

  @BeforeEach
  void open() {
    device = EmbeddedDatabase.builder().open();
    device.addSchema(NOTE);
    device.collection("Note").create(Map.of("text", "a", "site", "north"));
    device.collection("Note").create(Map.of("text", "b", "site", "south"));
  }

  @AfterEach
  void close() {
    device.close();
  }

  @Test
  void givenAPolicy_whenTheHubHasTheDocuments_thenTheyLeaveAndReturnOnRequest() throws Exception {
    try (var hub = new SyncHub(root)) {
      hub.start(NOTE);
      String hubId = hub.send("GET", "/p2p/info", "").get("ID").asText();
      RetentionBuilder policy =
          device.retention().policy("Note").evictAfter(Duration.ZERO).keeper(hubId);
      await().atMost(PATIENCE).until(() -> !policy.preview().waiting().isEmpty());
      assertThat(device.retention().status("Note")).isEmpty();
      policy.apply();
      assertThat(device.retention().status("Note").orElseThrow().problems())
          .singleElement()
          .asString()
          .contains("replication is not running");

      try (Sync sync = device.sync().with(hub.address()).push("Note").start()) {
        await().atMost(PATIENCE).until(() -> SyncHub.texts(device).isEmpty());
        assertThat(hub.texts()).containsExactlyInAnyOrder("a", "b");
        assertThat(device.retention().status("Note").orElseThrow().evictedDocuments()).isEqualTo(2);

        assertThat(sync.fetchWhere("Note", "site: {_eq: \"north\"}", PATIENCE)).isOne();
        assertThat(SyncHub.texts(device)).containsExactly("a");
        String other =
            hub.graphql("{Note(filter: {text: {_eq: 'b'}}) {_docID}}").findPath("_docID").asText();
        sync.fetch("Note", List.of(other), PATIENCE);
        assertThat(SyncHub.texts(device)).containsExactlyInAnyOrder("a", "b");

        List<String> foreign = List.of(hub.create("{text: 'c'}"));
        assertThatThrownBy(() -> sync.fetch("Note", foreign, PATIENCE))
            .hasMessageContaining("fetch it by a filter");
        hub.close();
        assertThatThrownBy(() -> sync.fetchWhere("Note", "{}", PATIENCE))
            .hasMessageContaining("cannot fetch the documents");
      }
    }
  }

  @Test
  void givenNoKeeper_thenLosingDataIsAnExplicitChoice() {
    RetentionBuilder policy = device.retention().policy("Note").filter("site: {_eq: \"south\"}");
    assertThatThrownBy(policy::apply).hasMessageContaining("name a keeper");
    policy.dropUnconfirmed().apply();
    await().atMost(PATIENCE).until(() -> SyncHub.texts(device), List.of("a")::equals);

    device.retention().removePolicy("Note");
    assertThat(device.retention().status("Note")).isEmpty();
    assertThat(device.retention().storage().collections())
        .extracting(StorageReport.Usage::documents)
        .containsExactly(1L);
    assertThat(device.retention().truncate("Note", false)).isOne();
    assertThat(device.retention().storage().collections())
        .extracting(StorageReport.Usage::totalBytes)
        .containsExactly(0L);
  }
}
