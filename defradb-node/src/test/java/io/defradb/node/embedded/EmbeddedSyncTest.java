package io.defradb.node.embedded;

import static io.defradb.node.testing.SyncHub.NOTE;
import static io.defradb.node.testing.SyncHub.PATIENCE;
import static io.defradb.node.testing.SyncHub.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncBuilder;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.embedded.sync.SyncStatus.State;
import io.defradb.node.testing.SyncHub;
import io.defradb.replication.gate.changes.PullRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Syncs embedded databases with a node over a socket. */
@Tag("slow")
class EmbeddedSyncTest {
  private static final String NORTH = "{\"site\": {\"_eq\": \"north\"}}";

  @TempDir Path root;
  private SyncHub hub;
  private EmbeddedDatabase device;

  @BeforeEach
  void open() throws IOException {
    hub = new SyncHub(root.resolve("hub"));
    device = EmbeddedDatabase.builder().open();
    device.addSchema(NOTE);
  }

  @AfterEach
  void close() {
    device.close();
    hub.close();
  }

  private SyncBuilder toHub() {
    return device.sync().with(hub.address());
  }

  private String create(String text, String site) {
    return device.collection("Note").create(Map.of("text", text, "site", site));
  }

  private static SyncProblem awaitProblem(Sync sync, String cause) {
    return await()
        .atMost(PATIENCE)
        .until(
            () ->
                sync.status().problems().stream()
                    .filter(problem -> problem.cause().equals(cause))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void givenDocumentsOnBothSides_whenSynced_thenBothHaveAllOverOneOutgoingConnection()
      throws Exception {
    hub.start(NOTE);
    hub.create(IntStream.range(0, 300).mapToObj(i -> "{text: 'h" + i + "'}").toList().toString());
    create("device", "north");
    Sync sync = toHub().pushAndPull("Note").start();
    sync.awaitSynced(PATIENCE);

    assertThat(texts(device)).hasSize(301).isEqualTo(hub.texts());
    assertThat(sync.digest("Note")).isEqualTo(hub.digest());
    assertThat(sync.status().state()).isEqualTo(State.SYNCED);
    assertThat(sync.addresses()).isEmpty();
    assertThat(hub.send("GET", "/p2p/reach", "").get("Connections")).hasSize(1);

    hub.create("{text: 'live'}");
    await().atMost(PullRequest.WAIT_MAX.dividedBy(2)).until(() -> texts(device).contains("live"));
  }

  @Test
  void givenNoHub_whenDocumentsChange_thenTheyArePendingUntilItStarts() throws Exception {
    Sync sync = toHub().pushAndPull("Note").start();
    var last = new AtomicReference<SyncStatus>();
    sync.onStatus(status -> {
      throw new IllegalStateException("a faulty listener");
    });
    sync.onStatus(last::set);
    device.collection("Note").update(create("a", "north"), Map.of("likes", 1));
    create("b", "north");
    awaitProblem(sync, "unreachable");

    await().atMost(PATIENCE).until(() -> last.get() != null && last.get().pending() == 2);
    assertThat(last.get().state()).isEqualTo(State.OFFLINE);
    assertThatThrownBy(() -> sync.awaitSynced(Duration.ofMillis(50)))
        .hasMessageContainingAll("Pending: 2", hub.address());

    hub.start(NOTE);
    await().atMost(PATIENCE).until(() -> last.get().state() == State.SYNCED);
    assertThat(hub.texts()).containsExactlyInAnyOrder("a", "b");
    device.close();
    await().atMost(PATIENCE).until(() -> last.get().state() == State.CLOSED);
    assertThatThrownBy(() -> sync.awaitSynced(PATIENCE)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void givenAnEarlierSync_whenTheNextStartsOffline_thenOnlyLaterChangesArePending()
      throws Exception {
    hub.start(NOTE);
    create("a", "north");
    Sync first = toHub().pushAndPull("Note").start();
    first.awaitSynced(PATIENCE);
    assertThatThrownBy(() -> toHub().pull("Note").start()).hasMessageContaining("syncs already");
    first.close();
    hub.close();
    create("b", "north");

    Sync second = toHub().pushAndPull("Note").start();
    assertThat(second.peerId()).isEqualTo(first.peerId());
    assertThat(second.status().pending()).isEqualTo(1);
  }

  @Test
  void givenFilters_whenDocumentsStartAndCeaseToMatch_thenEachSideSeesTheseChangesOnly()
      throws Exception {
    hub.start(NOTE);
    String leaving = hub.create("{text: 'leaving', site: 'north'}");
    String entering = hub.create("{text: 'entering', site: 'south'}");
    String foreign = hub.create("{text: 'foreign', site: 'south'}");
    create("draft", "south");
    create("report", "north");
    Sync sync = toHub().pushWhere("Note", NORTH).pullWhere("Note", NORTH).start();
    sync.awaitSynced(PATIENCE);
    assertThat(texts(device)).containsExactlyInAnyOrder("leaving", "draft", "report");
    assertThat(hub.texts()).contains("report").doesNotContain("draft");

    hub.update(leaving, "{text: 'left', site: 'south'}");
    hub.update(entering, "{site: 'north'}");
    hub.update(foreign, "{site: 'west'}");
    sync.awaitSynced(PATIENCE);
    assertThat(texts(device)).containsExactlyInAnyOrder("left", "entering", "draft", "report");

    device.collection("Note").update(entering, Map.of("text", "moved", "site", "east"));
    hub.graphql("mutation { delete_Note(docID: '" + leaving + "') { _docID } }");
    sync.awaitSynced(PATIENCE);
    assertThat(hub.texts()).contains("moved");
    assertThat(texts(device)).doesNotContain("left");

    sync.close();
    Sync unfiltered = toHub().pushAndPull("Note").start();
    unfiltered.awaitSynced(PATIENCE);
    assertThat(unfiltered.digest("Note")).isEqualTo(hub.digest());
  }

  @Test
  void givenADocumentThatCeasedToMatch_whenTheHubListsAllAgain_thenItsCopyIsUpdated()
      throws Exception {
    hub.start(NOTE);
    String docId = hub.create("{text: 'old', site: 'north'}");
    try (Sync sync = toHub().pullWhere("Note", NORTH).start()) {
      sync.awaitSynced(PATIENCE);
    }
    hub.update(docId, "{text: 'new', site: 'south'}");
    hub.send("POST", "/schema", "extend type Note { rank: Int }");

    toHub().pullWhere("Note", NORTH).start().awaitSynced(PATIENCE);
    assertThat(texts(device)).containsExactly("new");
  }

  @Test
  void givenAHubThatLostItsData_whenItReturns_thenItGetsFilteredDocumentsAgain() throws Exception {
    hub.start(NOTE);
    create("a", "north");
    Sync sync = toHub().pushWhere("Note", NORTH).pull("Note").start();
    sync.awaitSynced(PATIENCE);
    hub.close();
    Files.move(root.resolve("hub/data"), root.resolve("lost"));
    hub.start(NOTE);
    hub.create("{text: 'b'}");

    sync.awaitSynced(PATIENCE);
    assertThat(hub.texts()).containsExactlyInAnyOrder("a", "b").isEqualTo(texts(device));
  }

  @Test
  void givenAnotherNodeAtTheAddress_whenItsIdIsNamed_thenItIsRejectedAndOtherwiseFilled()
      throws Exception {
    hub.start(NOTE);
    String named = hub.address() + "/p2p/" + hub.send("GET", "/p2p/info", "").get("ID").asText();
    create("a", "north");
    try (Sync sync = toHub().push("Note").start()) {
      sync.awaitSynced(PATIENCE);
      hub.close();
      Files.move(root.resolve("hub"), root.resolve("replaced"));
      hub.start(NOTE);
      sync.awaitSynced(PATIENCE);
    }
    assertThat(hub.texts()).containsExactly("a");
    awaitProblem(device.sync().with(named).push("Note").start(), "other_peer");
  }

  @Test
  void givenAHubWithoutTheType_whenItIsAdded_thenTheProblemEnds() throws Exception {
    hub.start();
    create("a", "north");
    Sync sync = toHub().pushAndPull("Note").start();
    assertThat(awaitProblem(sync, "missing_collection").message())
        .contains("schema pull -c Note " + sync.peerId());
    assertThat(sync.status().pending()).isEqualTo(1);

    hub.send("POST", "/schema", NOTE);
    sync.awaitSynced(PATIENCE);
    assertThat(hub.texts()).containsExactly("a");
  }

  @Test
  void givenAnEncryptedDocument_whenKeysAreNotExchanged_thenItIsAProblemUntilTheyAre()
      throws Exception {
    hub.start(NOTE);
    String docId = hub.create("{text: 'secret'}, encrypt: true");
    try (Sync sync = toHub().pull("Note").start()) {
      assertThat(awaitProblem(sync, "missing_key").docId()).isEqualTo(docId);
      hub.create("{text: 'plain'}");
      await().atMost(PATIENCE).until(() -> texts(device).contains("plain"));
      assertThatThrownBy(() -> sync.awaitSynced(Duration.ofMillis(50)))
          .hasMessageContaining("exchangeKeys");
    }
    toHub().pull("Note").exchangeKeys().start().awaitSynced(PATIENCE);
    assertThat(texts(device)).contains("secret");
  }

  @Test
  void givenACollectionThatIsNotNamed_whenTheHubPushesOrRequestsIt_thenNothingPasses()
      throws Exception {
    hub.start(NOTE, "type Other { n: Int }");
    device.addSchema("type Other { n: Int }");
    String docId = create("private", "north");
    hub.create("{text: 'foreign'}");
    Sync sync = toHub().pushAndPull("Other").start();
    sync.awaitSynced(PATIENCE);
    String info = "{\"Info\": {\"ID\": \"" + sync.peerId() + "\"}";

    hub.send("POST", "/p2p/replicators", info + ", \"Collections\": [\"Note\"]}");
    await()
        .atMost(PATIENCE)
        .until(() -> hub.send("GET", "/p2p/status", "").toString().contains("missing_collection"));
    assertThat(hub.send("POST", "/p2p/compare", info + "}").toString())
        .contains("does not have the collection")
        .doesNotContain(docId);
    assertThatThrownBy(() ->
            hub.send(
                "POST",
                "/p2p/documents/sync",
                "{\"collectionName\": \"Note\", \"docIDs\": [\""
                    + docId
                    + "\"], \"timeout\": \"300ms\"}"))
        .hasMessageContaining("timeout");
    assertThat(texts(device)).containsExactly("private");
    assertThat(hub.texts()).containsExactly("foreign");
  }

  @Test
  void givenInvalidSettings_whenStarted_thenTheErrorNamesTheCauseAndAnotherStartWorks() {
    assertThatThrownBy(() -> device.sync().pull("Note").start())
        .hasMessageContaining("needs a peer");
    assertThatThrownBy(() -> toHub().start()).hasMessageContaining("needs a collection");
    assertThatThrownBy(() -> device.sync().with("http://localhost:9181").pull("Note").start())
        .hasMessageContaining("/tcp/9171");
    assertThatThrownBy(() -> toHub().pullWhere("Note", "{\"sight\": {\"_eq\": 1}}").start())
        .hasMessageContaining("sight");
    assertThatThrownBy(() -> toHub().pull("Note").pullWhere("Note", NORTH))
        .hasMessageContaining("one filter");
    assertThat(toHub().pull("Note").start().status().state()).isEqualTo(State.OFFLINE);
  }
}
