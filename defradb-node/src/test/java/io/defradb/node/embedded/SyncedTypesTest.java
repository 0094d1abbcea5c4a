package io.defradb.node.embedded;

import static io.defradb.node.testing.SyncHub.PATIENCE;
import static io.defradb.node.testing.SyncHub.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncBuilder;
import io.defradb.node.testing.SyncHub;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Syncs an embedded database with a node whose type has grown in steps. */
@Tag("slow")
class SyncedTypesTest {
  @TempDir Path root;
  private SyncHub hub;
  private final EmbeddedDatabase device = EmbeddedDatabase.builder().open();

  @BeforeEach
  void start() throws Exception {
    hub = new SyncHub(root);
    hub.start("type Note { text: String }", "extend type Note { site: String }");
    hub.create("{text: 'hub'}");
  }

  @AfterEach
  void close() {
    device.close();
    hub.close();
  }

  private SyncBuilder toHub() {
    return device.sync().with(hub.address()).pushAndPull("Note");
  }

  private static void awaitProblem(Sync sync, String message) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(sync.status().problems().toString()).contains(message));
  }

  private void assertSynced(Sync sync) throws Exception {
    sync.awaitSynced(PATIENCE);
    assertThat(hub.texts()).containsExactlyInAnyOrder("hub", "device").isEqualTo(texts(device));
    assertThat(sync.digest("Note")).isEqualTo(hub.digest());
  }

  @Test
  void givenNoType_whenSynced_thenItArrivesAndFollowsLaterChanges() throws Exception {
    Sync sync = toHub().start();
    sync.awaitSynced(PATIENCE);
    String docId = device.collection("Note").create(Map.of("text", "device"));
    assertSynced(sync);

    hub.send("POST", "/schema", "extend type Note { rank: Int }");
    hub.update(docId, "{rank: 3}");
    sync.awaitSynced(PATIENCE);
    assertThat(device.collection("Note").get(docId).orElseThrow()).containsEntry("rank", 3L);
  }

  @Test
  void givenDocumentsWithAKeyInATypeOfOneStep_whenSynced_thenTheyMoveToTheHubsType()
      throws Exception {
    device.addSchema("type Note { text: String @key site: String }");
    device.collection("Note").create(Map.of("text", "device"));
    assertSynced(toHub().start());
  }

  @Test
  void givenDocumentsWithoutAKeyInATypeOfOneStep_whenSynced_thenTheyMoveOnlyOnRequest()
      throws Exception {
    device.addSchema("type Note { text: String site: String }");
    String docId = device.collection("Note").create(Map.of("text", "device"));
    try (Sync sync = toHub().start()) {
      awaitProblem(sync, "moveDocuments()");
    }
    assertThat(device.collection("Note").get(docId)).isPresent();
    assertSynced(toHub().moveDocuments().start());
  }

  @Test
  void givenAFieldThatTheHubLacks_whenItHasAValue_thenTheDocumentStaysPending() {
    device.addSchema("type Note { text: String @key site: String rank: Int }");
    device.collection("Note").create(Map.of("text", "device", "rank", 1));
    Sync sync = toHub().start();
    awaitProblem(sync, "Field: rank");
    assertThat(sync.status().pending()).isEqualTo(1);
  }

  @Test
  void givenAMisspelledName_whenSynced_thenItIsAProblemAndOtherCollectionsArrive()
      throws Exception {
    awaitProblem(toHub().pull("Ntoe").start(), "Collection: Ntoe");
    assertThat(texts(device)).containsExactly("hub");
  }
}
