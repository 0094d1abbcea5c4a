package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every write that a device has accepted is delivered, or is in its account. */
@Tag("slow")
class FleetAccountTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Reading { site: String value: Int }
        type Task { site: String text: String }
        type Price { text: String }
        type Badge { no: String @key holder: String generation: Int }
      flows:
        - {collection: Reading, direction: up, filter: "site = ${label.site}"}
        - {collection: Task, direction: both, filter: "site = ${label.site}"}
        - {collection: Price, direction: down}
        - {collection: Badge, direction: up}
      """;
  private static final String READING_FLOW = "direction: up, filter: \"site = ${label.site}\"";

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember north = fleet.join("north", "", Map.of("site", "north"));

  FleetAccountTest() {
    settle();
  }

  private void settle() {
    fleet.run(Duration.ofSeconds(40));
  }

  private static DocId create(SimulatedMember node, String type, String json) {
    return node.replica().create(type, json.replace('\'', '"'), EncryptionChoice.NONE);
  }

  private static void update(SimulatedMember node, String type, DocId docId, String json) {
    node.replica().update(type, docId, json.replace('\'', '"'));
  }

  private static int count(SimulatedMember node, String type) {
    return node.replica().state().get(type).size();
  }

  private void offline(Runnable writes) {
    fleet.network.part("hub-a", "north");
    fleet.network.cut("hub-a", "north");
    writes.run();
    fleet.network.join("hub-a", "north");
  }

  private Account account() {
    return north.replication().account();
  }

  private List<String> entries() {
    return account().entries().stream()
        .map(entry -> entry.reason() + " " + entry.collection() + " " + entry.count())
        .toList();
  }

  private void awaitEntries(String... expected) {
    fleet.runUntil(() -> account().pending() == 0 && entries().equals(List.of(expected)));
    settle();
    assertThat(entries()).containsExactly(expected);
    assertThat(account().pending()).isZero();
  }

  @Test
  void givenReadingsOutsideTheFilter_whenItIsWidenedAfterARestart_thenTheyWereWithheldAndArrive() {
    DocId stray = create(north, "Reading", "{'site':'North','value':1}");
    update(north, "Reading", stray, "{'value':2}");
    create(north, "Reading", "{'site':'north','value':3}");
    awaitEntries("outside_filter Reading 1");
    assertThat(account().entries().get(0).samples()).containsExactly(stray.text());

    north.kill();
    north.start();
    awaitEntries("outside_filter Reading 1");

    SimulatedFleet.apply(hub, YAML.replace(READING_FLOW, "direction: up"));
    awaitEntries();
    assertThat(count(hub, "Reading")).isEqualTo(2);
  }

  @Test
  void givenAWithheldEdit_whenItsFlowIsReversedAndTheHubMovesTheDocumentBack_thenItStaysWithheld() {
    DocId docId = create(north, "Reading", "{'site':'north','value':1}");
    update(north, "Reading", docId, "{'site':'south'}");
    settle();
    update(north, "Reading", docId, "{'value':2}");
    awaitEntries("left_filter Reading 1");

    offline(() -> {
      SimulatedFleet.apply(hub, YAML.replace(READING_FLOW, READING_FLOW.replace("up", "down")));
      update(hub, "Reading", docId, "{'site':'north'}");
    });

    awaitEntries("no_flow Reading 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAWithheldEditOfAnEndedFlow_whenItsPastIsCutOrTooLong_thenItStaysWithheld(
      boolean isCut) {
    DocId docId = createAndMoveOut(isCut);
    update(north, "Reading", docId, "{'value':9}");
    settle();

    SimulatedFleet.apply(hub, YAML.replace(READING_FLOW, "direction: down"));
    awaitEntries("no_flow Reading 1");
    moveAround(hub, docId, isCut ? 0 : 1_010);
    update(hub, "Reading", docId, "{'site':'north'}");

    awaitEntries("no_flow Reading 1");
  }

  @Test
  @Tag("long")
  void givenADeliveredDocumentWhosePastIsTooLong_whenItIsDeletedOutside_thenThatIsWithheld() {
    create(north, "Reading", "{'site':'stray'}");
    DocId docId = createAndMoveOut(false);

    moveAround(north, docId, 1_010);
    north.replica().delete("Reading", docId);
    settle();

    assertThat(account().entries()).flatMap(AccountEntry::samples).contains(docId.text());
  }

  /** Delivers a reading and its move out of the filter. A cut removes the state before the move. */
  private DocId createAndMoveOut(boolean isCut) {
    if (isCut) {
      SimulatedFleet.apply(hub, YAML + "retention: [{collection: Reading, keepHistory: 1}]");
    }
    DocId docId = create(north, "Reading", "{'site':'north'}");
    List.of("west", "north", "west", "north", "south")
        .forEach(site -> update(north, "Reading", docId, "{'site':'" + site + "'}"));
    settle();
    fleet.await(
        "it has cut", () -> !isCut || north.retention().summaries().get(0).cutCommits() > 0);
    settle();
    return docId;
  }

  private static void moveAround(SimulatedMember node, DocId reading, int times) {
    IntStream.range(0, times)
        .forEach(i -> update(node, "Reading", reading, "{'site':'" + i + "'}"));
  }

  @Test
  void givenMoreWithheldDocumentsThanAreNamed_whenSomeAreCorrected_thenTheCountStaysExact() {
    List<DocId> strays =
        IntStream.range(0, 300)
            .mapToObj(i -> create(north, "Reading", "{'site':'x','value':" + i + "}"))
            .toList();
    strays.forEach(docId -> update(north, "Reading", docId, "{'site':'y'}"));
    awaitEntries("outside_filter Reading 300");

    strays.subList(290, 300).forEach(docId -> update(north, "Reading", docId, "{'site':'north'}"));
    awaitEntries("outside_filter Reading 290");

    strays.subList(0, 290).forEach(docId -> north.replica().delete("Reading", docId));
    assertThat(entries()).isEmpty();
  }

  @Test
  void givenAnEditOfATaskThatWasMovedOut_whenTheHubMovesItBack_thenItWasWithheldAndArrives() {
    DocId task = create(hub, "Task", "{'site':'north'}");
    settle();
    update(hub, "Task", task, "{'site':'south'}");
    awaitEntries();

    update(north, "Task", task, "{'text':'done'}");
    awaitEntries("left_filter Task 1");

    update(hub, "Task", task, "{'site':'north'}");
    awaitEntries();
    assertThat(hub.replica().state().get("Task").toString()).contains("done");
  }

  @Test
  void givenAnEditOfATaskThatANewFilterExcludes_whenTheHubMovesItIn_thenItArrivesAtOnce() {
    DocId task = create(hub, "Task", "{'site':'north'}");
    settle();
    SimulatedFleet.apply(
        hub,
        YAML.replace("both, filter: \"site = ${label.site}", "both, filter: \"site = 'south'"));
    settle();
    update(north, "Task", task, "{'text':'done'}");
    settle();
    assertThat(entries()).hasSize(1);

    update(hub, "Task", task, "{'site':'south'}");
    fleet.run(Duration.ofSeconds(3));

    assertThat(hub.replica().state().get("Task").toString()).contains("done");
    assertThat(entries()).isEmpty();
  }

  @Test
  void givenAnAcknowledgedEditWithoutAFlowUp_whenTheDocumentChangesAgain_thenItIsShownAgain() {
    DocId price = create(hub, "Price", "{'text':'1'}");
    awaitEntries();
    update(north, "Price", price, "{'text':'2'}");
    create(north, "Diary", "{'text':'a local type has no destination'}");
    awaitEntries("no_flow Price 1");

    assertThat(north.replication().acknowledge("no_flow", null)).hasSize(1);
    north.stop();
    north.start();
    awaitEntries();

    north.replica().delete("Price", price);
    awaitEntries("no_flow Price 1");
  }

  @Test
  void givenAWithheldDeletion_whenAFilteredFlowUpIsAdded_thenTheHubDeletesTheDocument() {
    DocId price = create(hub, "Price", "{'text':'1'}");
    settle();
    north.replica().delete("Price", price);
    awaitEntries("no_flow Price 1");

    SimulatedFleet.apply(hub, YAML.replace("direction: down", "direction: both, filter: text = 1"));

    awaitEntries();
    assertThat(hub.replica().state().get("Price")).isEqualTo(north.replica().state().get("Price"));
  }

  @Test
  void givenADeviceThatHasForgottenAPush_whenItDeletesTheDocument_thenTheDeletionIsPending() {
    DocId reading = create(north, "Reading", "{'site':'north','value':1}");
    SimulatedDisk.Copy beforeThePush = north.disk().copy();
    settle();
    offline(() -> {
      north.kill();
      north.disk().restore(beforeThePush);
      north.start();
      north.replica().delete("Reading", reading);
      assertThat(account().pending()).isOne();
    });

    fleet.await("it has arrived", () -> account().pending() == 0);
    assertThat(hub.replica().state().get("Reading"))
        .isEqualTo(north.replica().state().get("Reading"));
  }

  @Test
  void givenAnOfflineReadingThatIsMovedOut_whenItIsDeleted_thenTheHubGetsNoLiveDocument() {
    offline(() -> {
      DocId reading = create(north, "Reading", "{'site':'north','value':1}");
      update(north, "Reading", reading, "{'site':'south'}");
      north.replica().delete("Reading", reading);
    });
    settle();

    assertThat(account().pending()).isZero();
    assertThat(count(hub, "Reading")).isZero();
  }

  @Test
  void givenADeliveredMoveOutOfTheFilter_whenTheHistoryIsCutAtOnce_thenNothingStaysWithheld() {
    SimulatedFleet.apply(hub, YAML + "retention: [{collection: Reading, keepHistory: 1}]");
    DocId reading = create(north, "Reading", "{'site':'south','value':1}");
    for (int i = 2; i < 5; i++) {
      update(north, "Reading", reading, "{'site':'north','value':" + i + "}");
    }
    fleet.run(Duration.ofMinutes(3));
    long cut = north.retention().summaries().get(0).cutCommits();

    update(north, "Reading", reading, "{'site':'south','value':5}");
    fleet.await("it has cut", () -> north.retention().summaries().get(0).cutCommits() > cut);
    north.kill();
    north.start();

    awaitEntries();
    update(north, "Reading", reading, "{'value':6}");
    awaitEntries("outside_filter Reading 1");
  }

  @Test
  void givenAnUnsentMoveOutOfTheFilter_whenTheDeliveredHistoryIsCut_thenTheMoveArrives() {
    SimulatedFleet.apply(
        hub,
        YAML.replace("direction: both", "rate: 1KB/s, direction: both")
            + "retention: [{collection: Task, keepHistory: 1}]");
    settle();
    DocId task = create(north, "Task", "{'site':'south','text':'a'}");
    update(north, "Task", task, "{'text':'b'}");
    update(north, "Task", task, "{'site':'north'}");
    update(north, "Task", task, "{'text':'c'}");
    // The rate delays the push that follows this large commit.
    update(north, "Task", task, "{'text':'" + "d".repeat(60_000) + "'}");
    fleet.await("it has arrived", () -> account().pending() == 0);
    offline(() -> {
      fleet.run(Duration.ofSeconds(5));
      update(north, "Task", task, "{'site':'south','text':'e'}");
    });
    fleet.await("it has cut", () -> north.retention().summaries().get(0).cutCommits() > 0);
    assertThat(account().pending()).isOne();

    awaitEntries();
    assertThat(hub.replica().state().get("Task")).isEqualTo(north.replica().state().get("Task"));
  }

  @Test
  void givenDeliveredAndUnsentReadings_whenTheirFlowIsRemoved_thenOnlyTheUnsentAreWithheld() {
    create(north, "Reading", "{'site':'north','value':1}");
    fleet.await("the first has arrived", () -> account().pending() == 0);
    offline(() -> {
      create(north, "Reading", "{'site':'north','value':2}");
      assertThat(account().pending()).isOne();
      SimulatedFleet.apply(hub, YAML.replace(READING_FLOW, "direction: down, filter: site = x"));
    });

    awaitEntries("no_flow Reading 1");
    assertThat(count(hub, "Reading")).isOne();
  }

  @Test
  void givenAReadingThatArrivedWithoutAnAcknowledgement_whenItsFlowEnds_thenItIsNotWithheld() {
    offline(() -> {
      DocId arrived = create(north, "Reading", "{'site':'north','value':1}");
      create(north, "Reading", "{'site':'north','value':2}");
      Cid head =
          north
              .replica()
              .database()
              .read(it -> it.commits().compositeHeads(arrived))
              .orElseThrow()
              .get(0);
      hub.replica().merge("Reading", head, north.replica().below(head));
      SimulatedFleet.apply(hub, YAML.replace(READING_FLOW, "direction: down, filter: site = x"));
    });

    awaitEntries("no_flow Reading 1");
  }

  @Test
  void givenAnUnacknowledgedAndAnUnsentReading_whenDeletedAsTheirFlowEnds_thenTheFirstIsWithheld() {
    DocId arrived = create(north, "Reading", "{'site':'north','value':1}");
    SimulatedDisk.Copy beforeThePush = north.disk().copy();
    settle();
    north.kill();
    north.disk().restore(beforeThePush);
    offline(() -> {
      north.start();
      north.replica().delete("Reading", arrived);
      north.replica().delete("Reading", create(north, "Reading", "{'site':'north'}"));
      SimulatedFleet.apply(hub, YAML.replace(READING_FLOW, "direction: down, filter: site = x"));
    });

    awaitEntries("no_flow Reading 1");
    assertThat(account().entries().get(0).samples()).containsExactly(arrived.text());
  }

  @Test
  void givenADeletedStrayReading_whenTheHubRestarts_thenItIsNotWithheldAgain() {
    north.replica().delete("Reading", create(north, "Reading", "{'site':'stray'}"));
    settle();

    hub.kill();
    hub.start();
    settle();

    assertThat(entries()).isEmpty();
  }

  @Test
  void givenAnUnacknowledgedEditOfAnEndedFlow_whenItIsCut_thenItIsNotWithheld() {
    String cutting = YAML + "retention: [{collection: Task, keepHistory: 1}]";
    SimulatedFleet.apply(hub, cutting);
    DocId task = create(north, "Task", "{'site':'north','text':'0'}");
    update(north, "Task", task, "{'text':'1'}");
    settle();
    update(north, "Task", task, "{'text':'2'}");
    SimulatedDisk.Copy beforeThePush = north.disk().copy();
    settle();
    north.kill();
    north.disk().restore(beforeThePush);
    List.of("3", "4").forEach(text -> update(hub, "Task", task, "{'text':'" + text + "'}"));
    SimulatedFleet.apply(hub, cutting.replace("direction: both", "direction: down"));

    north.start();

    settle();
    awaitEntries();
  }

  @Test
  void givenADeviceThatKeepsWriting_whenAPushEndsSoonAfterAFlowChanges_thenItIsNotWithheld() {
    String narrowed = YAML.replace(READING_FLOW, "direction: down, filter: site = x");
    fleet.network.part("hub-a", "north");
    fleet.network.cut("hub-a", "north");
    DocId late = create(north, "Reading", "{'site':'north','value':1}");
    SimulatedFleet.apply(hub, narrowed);
    fleet.network.join("hub-a", "north");
    awaitEntries("no_flow Reading 1");

    create(north, "Badge", "{'no':'1'}");
    fleet.run(Duration.ofSeconds(7));
    SimulatedFleet.apply(hub, narrowed.replace("site = x", "site = y"));
    fleet.run(Duration.ofSeconds(7));
    Cid head =
        north
            .replica()
            .database()
            .read(it -> it.commits().compositeHeads(late))
            .orElseThrow()
            .get(0);
    hub.replica().merge("Reading", head, north.replica().below(head));
    settle();

    assertThat(entries()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAReadingThatARestoredHubHasLost_whenNoFlowSendsItAgain_thenItIsWithheld(
      boolean isFlowEndedFirst) {
    String narrowed = YAML.replace(READING_FLOW, "direction: down, filter: site = x");
    create(north, "Reading", "{'site':'north','value':1}");
    settle();
    SimulatedDisk.Copy copy = hub.disk().copy();
    create(north, "Reading", "{'site':'north','value':2}");
    settle();
    if (isFlowEndedFirst) {
      SimulatedFleet.apply(hub, narrowed);
      awaitEntries();
    }

    offline(() -> {
      hub.kill();
      hub.disk().restore(copy);
      hub.start();
      SimulatedFleet.apply(hub, narrowed);
    });

    awaitEntries("no_flow Reading 1");
    assertThat(count(hub, "Reading")).isOne();
  }

  @Test
  void givenAWriteBelowALaterOneOfTheHub_whenItHasLeftTheFlowAndTheHubLosesIt_thenItIsWithheld() {
    String narrowed =
        YAML.replace("both, filter: \"site = ${label.site}\"", "both, filter: text = x");
    DocId task = create(hub, "Task", "{'site':'north','text':'new'}");
    settle();
    SimulatedDisk.Copy copy = hub.disk().copy();
    update(north, "Task", task, "{'text':'begun'}");
    settle();
    update(hub, "Task", task, "{'text':'checked'}");
    settle();
    SimulatedFleet.apply(hub, narrowed);
    awaitEntries();

    offline(() -> {
      hub.kill();
      hub.disk().restore(copy);
      hub.start();
      SimulatedFleet.apply(hub, narrowed);
    });

    awaitEntries("return_rejected Task 1");
  }

  @Test
  void givenADeviceWithoutTheLabelOfItsFlow_whenItWrites_thenTheWriteIsWithheld() {
    SimulatedFleet.apply(hub, YAML.replaceFirst("label.site", "label.plant"));
    settle();

    create(north, "Reading", "{'site':'north','value':1}");

    assertThat(account().count(AccountEntry.State.WITHHELD)).isOne();
  }

  @Test
  void givenWritesThatTheHubRejects_thenAllAreWithheldAndNoneIsPending() {
    List<DocId> tasks =
        IntStream.range(0, 15)
            .mapToObj(i -> create(hub, "Task", "{'site':'south','text':'" + i + "'}"))
            .toList();
    for (int i = 0; i < tasks.size(); i++) { // equal values make the same document
      create(north, "Task", "{'site':'south','text':'" + i + "'}");
      update(north, "Task", tasks.get(i), "{'site':'north'}");
    }

    awaitEntries("rejected Task 15");
    assertThat(north.replication().acknowledge(null, null)).hasSize(1);
    awaitEntries();
  }

  @Test
  void givenAnErasedKey_whenAnOfflineDeviceCreatesIt_thenTheWriteIsLost() {
    DocId badge = create(hub, "Badge", "{'no':'7','holder':'former'}");
    offline(() -> {
      hub.erasures().order("Badge", List.of(badge.text()), Principal.NODE, false);
      create(north, "Badge", "{'no':'7','holder':'new'}");
    });

    awaitEntries("erased Badge 1");
    assertThat(count(north, "Badge")).isZero();
    assertThat(hub.replication().account().entries()).isEmpty();
  }

  @Test
  void givenADeliveredDocument_whenItIsErased_thenNothingIsLost() {
    DocId badge = create(north, "Badge", "{'no':'7','holder':'a'}");
    fleet.await("it has arrived", () -> account().pending() == 0);

    hub.erasures().order("Badge", List.of(badge.text()), Principal.NODE, false);

    awaitEntries();
    assertThat(count(north, "Badge")).isZero();
  }

  @Test
  void givenADeletionThatDoesNotFlowDown_whenTheDeviceWritesOn_thenItsWriteIsLost() {
    DocId reading = create(north, "Reading", "{'site':'north','value':1}");
    settle();
    hub.replica().delete("Reading", reading);
    hub.replica().delete("Badge", create(hub, "Badge", "{'no':'7','holder':'former'}"));
    awaitEntries();

    update(north, "Reading", reading, "{'value':2}");
    create(north, "Badge", "{'no':'7','holder':'new'}");

    awaitEntries("deleted_id Badge 1", "deleted_document Reading 1");
  }

  @Test
  void givenOfflineEdits_whenOneMeetsADeletionAndOneLosesAMerge_thenOnlyTheFirstIsLost() {
    DocId deleted = create(hub, "Task", "{'site':'north','text':'a'}");
    DocId merged = create(hub, "Task", "{'site':'north','text':'b'}");
    DocId seen = create(north, "Task", "{'site':'north','text':'c'}");
    settle();
    offline(() -> {
      List.of(deleted, merged).forEach(task -> update(north, "Task", task, "{'text':'d'}"));
      update(hub, "Task", merged, "{'text':'z'}");
      List.of(deleted, seen).forEach(task -> hub.replica().delete("Task", task));
    });

    awaitEntries("deleted_document Task 1");
    assertThat(account().entries().get(0).samples()).containsExactly(deleted.text());
  }

  @Test
  void givenDeliveredPendingAndWithheldReadings_whenTruncated_thenTheLastTwoAreLost() {
    create(north, "Reading", "{'site':'north','value':1}");
    create(north, "Reading", "{'site':'x','value':2}");
    settle();
    assertThatThrownBy(() -> north.retention().truncate("Reading", Principal.NODE, false))
        .hasMessageContaining("have not been delivered");
    offline(() -> {
      create(north, "Reading", "{'site':'north','value':3}");
      north.retention().truncate("Reading", Principal.NODE, true);
    });

    awaitEntries("dropped_unconfirmed Reading 2");
  }

  @Test
  void givenANewDevice_whenItTruncatesAReadingBeforeItsReplicationRuns_thenTheReadingIsLost() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    fleet.await("it pushes", () -> !south.replication().status().isEmpty());
    south.replica().database().useDeliveryProgress(null);

    create(south, "Reading", "{'site':'south','value':1}");
    south.retention().truncate("Reading", Principal.NODE, true);

    assertThat(south.replication().account().entries())
        .extracting(AccountEntry::reason)
        .containsExactly("dropped_unconfirmed");
  }

  @Test
  void givenAPolicyThatDropsUnconfirmedData_whenAnOfflineDeviceIsFull_thenTheDroppedAreLost() {
    SimulatedFleet.apply(
        hub, YAML + "retention: [{collection: Badge, maxSize: 1MB, dropUnconfirmed: true}]");
    settle();
    offline(() -> {
      var random = new Random(1);
      var holder = new byte[10_000];
      for (int i = 0; i < 150; i++) {
        random.nextBytes(holder);
        create(
            north,
            "Badge",
            "{'no':'" + i + "','holder':'" + HexFormat.of().formatHex(holder) + "'}");
        fleet.run(Duration.ofSeconds(1));
      }
    });

    fleet.await("the rest has arrived", () -> account().pending() == 0);
    assertThat(count(hub, "Badge")).isLessThan(150);
    awaitEntries("dropped_unconfirmed Badge " + (150 - count(hub, "Badge")));
  }

  @Test
  void givenAPendingBadge_whenItsCollectionIsDropped_thenItIsLost() {
    create(north, "Badge", "{'no':'1'}");
    settle();
    offline(() -> {
      create(north, "Badge", "{'no':'2'}");
      ConflictRetry.OWN.commit(
          north.replica().database(),
          it -> new CollectionEditor().remove(it, Principal.NODE, List.of("Badge"), true));
    });

    assertThat(entries()).containsExactly("collection_dropped Badge 1");
  }

  @Test
  void givenAnEditDuringADrop_whenTheDropIsCommitted_thenTheEditIsLost() {
    DocId badge = create(north, "Badge", "{'no':'1'}");
    settle();
    var isEdited = new AtomicBoolean();

    ConflictRetry.OWN.commit(
        north.replica().database(),
        drop -> {
          new CollectionEditor().remove(drop, Principal.NODE, List.of("Badge"), true);
          if (!isEdited.getAndSet(true)) {
            update(north, "Badge", badge, "{'holder':'Ann'}");
          }
        });

    assertThat(entries()).containsExactly("collection_dropped Badge 1");
  }

  @Test
  void givenAFieldThatTheHubLacks_whenTheDeviceWritesIt_thenBothSidesShowItAsWithheld() {
    ConflictRetry.OWN.commit(
        north.replica().database(),
        it -> new CollectionEditor().add(it, "extend type Task { extra: String }"));
    create(north, "Task", "{'site':'north','extra':'x'}");

    awaitEntries("not_applied Task 1");
    assertThat(hub.replication().account().entries())
        .extracting(AccountEntry::reason)
        .containsExactly("received_not_applied");
  }
}
