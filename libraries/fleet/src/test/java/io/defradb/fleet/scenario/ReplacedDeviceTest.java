package io.defradb.fleet.scenario;

import static io.defradb.fleet.testing.SimulatedFleet.apply;
import static io.defradb.fleet.testing.SimulatedFleet.invite;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the writes of a device win against those of the device that it replaces. */
@Tag("slow")
class ReplacedDeviceTest {
  private static final String PUMP =
      "type Pump { name: String @key state: String starts: Int @crdt(type: pncounter) }";
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "%s"
      flows: [{collection: Pump, direction: up}]
      """
          .formatted(PUMP);

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;

  private static DocId create(SimulatedMember node, String name, String state) {
    return node.replica()
        .create(
            "Pump",
            "{\"name\":\"%s\",\"state\":\"%s\",\"starts\":1}".formatted(name, state),
            EncryptionChoice.NONE);
  }

  private static void update(SimulatedMember node, DocId docId, String state) {
    node.replica().update("Pump", docId, "{\"state\":\"%s\",\"starts\":1}".formatted(state));
  }

  private static List<String> pumps(SimulatedMember node) {
    return node.replica().state().getOrDefault("Pump", Set.of()).stream()
        .map(it -> it.get("state").asText() + " " + it.get("starts"))
        .sorted()
        .toList();
  }

  private void awaitPumps(SimulatedMember node, String... expected) {
    fleet.runUntil(() -> pumps(node).equals(List.of(expected)));
    assertThat(pumps(node)).containsExactly(expected);
  }

  /** Writes a document that has a history of 20 starts. */
  private DocId run(SimulatedMember device) {
    DocId docId = create(device, "p", "starting");
    IntStream.range(1, 20).forEach(i -> update(device, docId, "running"));
    awaitPumps(hub, "running 20");
    return docId;
  }

  @Test
  void givenAFlowUp_whenADeviceIsReplacedTwice_thenEachGetsTheHeadsAndItsWritesWin() {
    SimulatedMember device = fleet.join("pump", "", Map.of());
    DocId docId = run(device);

    for (int starts = 20; starts < 22; starts++) {
      device = fleet.replace(hub, device);
      awaitPumps(device, (starts == 20 ? "running " : "alarm ") + starts);
      update(device, docId, "alarm");
      awaitPumps(hub, "alarm " + (starts + 1));
    }

    fleet.awaitState(hub, "pump", State.OK);
  }

  @Test
  void givenWritesOfAKeyBeforeItsHeadsArrive_whenTheyHaveWon_thenNoMemberHasANote() {
    apply(
        hub,
        YAML.replace(PUMP, PUMP + " type Valve { name: String @key v: Int }")
            .replace("up}]", "up}, {collection: Valve, direction: up}]"));
    SimulatedMember old = fleet.join("pump", "", Map.of());
    createValves(old, 5);
    fleet.run(Duration.ofSeconds(30));

    SimulatedMember device = fleet.replace(hub, old);
    while (device.replica().database().read(it -> it.catalog().activeByName("Valve").isEmpty())) {
      fleet.run(Duration.ofMillis(1));
    }
    createValves(device, 0);
    fleet.run(Duration.ofMinutes(2));

    assertThat(hub.replica().state().get("Valve"))
        .hasSize(2)
        .allMatch(it -> it.get("v").asInt() != 5);
    assertThat(List.of(hub, device)).flatMap(it -> it.replication().warnings()).isEmpty();
  }

  /** Creates two documents. With 0, one value is below 5 and the other is above. */
  private static void createValves(SimulatedMember node, int value) {
    for (int i = 0; i < 2; i++) {
      String json = "{\"name\":\"v%d\",\"v\":%d}".formatted(i, value == 0 ? 9 * i : value);
      node.replica().create("Valve", json, EncryptionChoice.NONE);
    }
  }

  @Test
  void givenReadingsWithATimeInTheirKey_whenTheDeviceIsReplaced_thenOnlyStatesReturn() {
    apply(
        hub,
        YAML.replace(PUMP, PUMP + " type Reading { at: DateTime @key v: Int }")
            .replace("up}]", "up}, {collection: Reading, direction: up}]"));
    SimulatedMember old = fleet.join("pump", "", Map.of());
    old.replica()
        .create("Reading", "{\"at\":\"2026-01-01T00:00:00Z\",\"v\":1}", EncryptionChoice.NONE);
    run(old);

    SimulatedMember device = fleet.replace(hub, old);
    awaitPumps(device, "running 20");
    fleet.run(Duration.ofMinutes(1));

    assertThat(hub.replica().state().get("Reading")).hasSize(1);
    assertThat(device.replica().state().getOrDefault("Reading", Set.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both"})
  void givenWritesBeforeTheJoin_whenTheHeadsArrive_thenTheyWinAndEachStartCountsOnce(
      String direction) {
    apply(hub, YAML.replace("up}", direction + "}"));
    SimulatedMember old = fleet.join("old", "", Map.of());
    run(old);
    old.kill();
    hub.fleet().revoke("old", false, Confirmation.GIVEN);
    SimulatedMember device = fleet.node("new");
    device.start();
    device.replica().addSchema(PUMP);
    update(device, create(device, "p", "starting"), "alarm");

    device.kill();
    device.useFleet(invite(hub, "old", "", Map.of()));
    device.start();

    awaitPumps(hub, "alarm 22");
    awaitPumps(device, "alarm 22");
    fleet.run(Duration.ofMinutes(2));
    fleet.awaitState(hub, "old", State.OK);
    assertThat(device.replication().account().entries()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both"})
  void givenAWrongLabel_whenItIsCorrected_thenTheWritesOfTheNewDeviceWin(String direction) {
    apply(hub, YAML.replace("up}", direction + ", filter: 'name = ${label.pump}'}"));
    SimulatedMember old = fleet.join("pump", "", Map.of("pump", "p"));
    run(old);
    old.kill();
    hub.fleet().revoke("pump", true, Confirmation.GIVEN);
    SimulatedMember device = fleet.start("new", invite(hub, "pump", "", Map.of("pump", "typo")));
    fleet.await("it has joined", () -> device.joined().isDone());
    create(device, "p", "alarm");
    fleet.run(Duration.ofMinutes(1));

    hub.fleet()
        .change(new MemberChange("pump", "", Map.of("pump", "p"), Set.of()), Confirmation.GIVEN);
    fleet.run(Duration.ofMinutes(1));

    assertThat(pumps(hub)).singleElement().asString().startsWith("alarm");
    assertThat(pumps(device)).isEqualTo(pumps(hub));
    fleet.await("nothing is lost", () -> device.replication().account().entries().isEmpty());
  }

  @Test
  void givenANewFilter_whenACreationIsRepeatedAfterItsDeletion_thenNothingIsLost() {
    SimulatedMember device = fleet.replace(hub, fleet.join("pump", "", Map.of()));
    fleet.run(Duration.ofMinutes(1));
    create(device, "p", "running");
    apply(hub, YAML.replace("up}", "up, filter: \"name = 'p' OR name = 'q'\"}"));
    fleet.run(Duration.ofMinutes(11));
    DocId docId = create(device, "q", "running");
    for (int i = 0; i < 1000 && pumps(hub).size() == 1; i++) {
      fleet.run(Duration.ofMillis(1));
    }
    fleet.network.cut(hub.name(), device.name());
    hub.replica().delete("Pump", docId);

    fleet.run(Duration.ofMinutes(2));

    assertThat(device.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAnotherMembersDeletion_whenItWasReturnedToARestoredHub_thenNothingIsLost() {
    apply(hub, YAML.replace("up}", "both}"));
    SimulatedMember device = fleet.replace(hub, fleet.join("pump", "", Map.of()));
    fleet.run(Duration.ofMinutes(1));
    SimulatedDisk.Copy backup = hub.disk().copy();
    DocId docId = create(device, "p", "running");
    awaitPumps(hub, "running 1");
    hub.replica().delete("Pump", docId);
    fleet.run(Duration.ofMinutes(1));
    hub.kill();
    hub.disk().restore(backup);
    hub.start();
    fleet.run(Duration.ofMinutes(1));

    apply(hub, YAML.replace("up}", "both, filter: \"name = 'p'\"}"));
    fleet.run(Duration.ofMinutes(11));

    assertThat(device.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAHubThatHasTheHistoryFromAnotherHub_whenTheDeviceIsReplaced_thenItGetsTheHeads() {
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.network.part("pump", "hub-b");
    SimulatedMember old = fleet.join("pump", "", Map.of());
    run(old);
    awaitPumps(second, "running 20");
    hub.kill();

    awaitPumps(fleet.replace(second, old), "running 20");
  }

  @Test
  void givenDevicesThatCutAndEvict_whenOneIsReplaced_thenItGetsOnlyTheDocumentsWithAHistory() {
    apply(
        hub,
        YAML + "retention: [{collection: Pump, keepHistory: 3, evictAfter: 1h, confirmations: 1}]");
    SimulatedMember old = fleet.join("pump", "", Map.of());
    DocId docId = run(old);
    old.replica().ingest("Pump", "{\"name\":\"q\"}", "{\"state\":\"written once\"}");
    fleet.run(Duration.ofMinutes(61));
    awaitPumps(old);

    SimulatedMember device = fleet.replace(hub, old);
    awaitPumps(device, "running 20");
    update(device, docId, "alarm");

    awaitPumps(hub, "alarm 21", "written once null");
    assertThat(pumps(device)).containsExactly("alarm 21");
  }

  @ParameterizedTest
  @ValueSource(strings = {"7d", "3s"})
  void givenAnEvictedTypeAndKeysCreatedBeforeTheJoin_thenExactlyTheLostWritesAreInTheAccount(
      String age) {
    apply(
        hub,
        YAML + "retention: [{collection: Pump, evictAfter: %s, confirmations: 1}]".formatted(age));
    String plain = "{\"name\":\"plain\",\"state\":\"%s\"}";
    SimulatedMember old = fleet.join("old", "", Map.of());
    old.replica().create("Pump", plain.formatted("stopped"), EncryptionChoice.NONE);
    create(old, "counted", "stopped");
    fleet.await("the hub has both", () -> pumps(hub).size() == 2);
    old.kill();
    hub.fleet().revoke("old", true, Confirmation.GIVEN);
    SimulatedMember device = fleet.node("new");
    device.start();
    device.replica().addSchema(PUMP);
    device.replica().create("Pump", plain.formatted("running"), EncryptionChoice.NONE);
    device.replica().update("Pump", create(device, "counted", "running"), "{\"starts\":100}");

    device.kill();
    device.useFleet(invite(hub, "old", "", Map.of()));
    device.start();
    fleet.run(Duration.ofMinutes(3));

    assertThat(
            device.replication().account().entries().stream().flatMap(it -> it.samples().stream()))
        .containsExactlyInAnyOrderElementsOf(
            hub.replica().state().get("Pump").stream()
                .filter(it -> it.get("state").asText().equals("stopped"))
                .map(it -> it.get("_docID").asText())
                .toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAHistoryThatTheDeviceMayNotRead_whenItsWriteLoses_thenItsAccountHasTheDocument(
      boolean isKilled) {
    apply(hub, YAML.replace("up}", "both}"));
    SimulatedMember old = fleet.join("pump", "", Map.of());
    DocId docId = create(hub, "p", "set by the hub");
    awaitPumps(old, "set by the hub 1");
    update(old, docId, "running");
    awaitPumps(hub, "running 2");
    apply(hub, YAML);

    assertLossIsRecorded(fleet.replace(hub, old), docId, isKilled);
  }

  @Test
  void givenAHubThatHasCutTheHistory_thenTheNewDeviceGetsASummaryAndItsWriteWins() {
    apply(
        hub,
        YAML
            + "retention: [{collection: Pump, role: hub, keepHistory: 3, connector: lake, acceptLimits: true}]");
    SimulatedMember old = fleet.join("pump", "", Map.of());
    DocId docId = run(old);
    RetentionNodes.deliver(hub, "Pump");
    fleet.run(Duration.ofMinutes(2));

    SimulatedMember device = fleet.replace(hub, old);
    fleet.run(Duration.ofSeconds(35));
    update(device, docId, "alarm");
    fleet.run(Duration.ofMinutes(3));

    assertThat(pumps(hub)).singleElement().asString().startsWith("alarm");
    assertThat(device.replication().account().entries()).isEmpty();
    fleet.awaitState(hub, "pump", State.OK);
  }

  private void assertLossIsRecorded(SimulatedMember device, DocId docId, boolean isKilled) {
    fleet.await("it has joined", () -> device.joined().isDone());
    fleet.run(Duration.ofSeconds(35));
    if (pumps(device).isEmpty()) {
      create(device, "p", "alarm");
    } else { // it has the first commits, which a cut leaves
      update(device, docId, "alarm");
    }
    if (isKilled) { // after the hub's response, and before the periodic update of the account
      fleet.run(Duration.ofSeconds(2));
      assertThat(device.replication().account().isEmpty()).isTrue();
      device.kill();
      device.start();
    }

    fleet.run(Duration.ofMinutes(3));

    assertThat(device.replication().account().entries())
        .as("%s", device.replication().status())
        .singleElement()
        .returns(Reason.REPLACED_DEVICE.label(), AccountEntry::reason)
        .returns(List.of(docId.text()), AccountEntry::samples);
    assertThat(pumps(hub)).singleElement().asString().startsWith("running");
    fleet.awaitState(hub, "pump", State.FAILING);
  }

  @Test
  void givenCommitsOfThePredecessorThatReachTheHubLater_thenTheNewWriteWinsAfterAll() {
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember old = fleet.join("pump", "", Map.of());
    DocId docId = create(old, "p", "starting");
    awaitPumps(second, "starting 1");
    fleet.run(Duration.ofMinutes(1));
    second.kill();
    IntStream.range(1, 20).forEach(i -> update(old, docId, "running"));
    awaitPumps(hub, "running 20");
    hub.kill();
    second.start();
    SimulatedMember device = fleet.replace(second, old);
    awaitPumps(device, "starting 1");
    update(device, docId, "alarm");
    awaitPumps(second, "alarm 2");

    fleet.network.part(device.name(), hub.name());
    fleet.run(Duration.ofMinutes(2));
    hub.start();
    fleet.await("the late commits have arrived", () -> !pumps(second).equals(List.of("alarm 2")));
    fleet.run(Duration.ofSeconds(20));

    assertThat(pumps(hub)).containsExactly("alarm 21");
    assertThat(pumps(device)).containsExactly("alarm 21");
  }

  @Test
  void givenADocumentThatHasLeftTheFilter_whenItIsInherited_thenTheMoveArrivesBeforeAnyCheck() {
    apply(hub, YAML.replace("up}", "both, filter: 'state != \"retired\"'}"));
    SimulatedMember old = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofMinutes(1));
    update(hub, run(old), "retired");

    SimulatedMember device = fleet.replace(hub, old);
    fleet.run(Duration.ofSeconds(5));

    assertThat(pumps(device)).containsExactly("retired 21");
  }

  @Test
  void givenLateCommitsOfThePredecessorInADocumentThatHasLeftTheFilter_thenTheMoveArrivesToo() {
    apply(hub, YAML.replace("up}", "both, filter: 'state != \"retired\"'}"));
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember old = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofMinutes(1));
    second.kill();
    update(hub, run(old), "retired");
    hub.kill();
    second.start();
    SimulatedMember device = fleet.replace(second, old);
    fleet.network.part(device.name(), hub.name());
    fleet.run(Duration.ofMinutes(2));

    hub.start();
    awaitPumps(second, "retired 21");
    fleet.run(Duration.ofMinutes(1));

    assertThat(pumps(device)).containsExactly("retired 21");
  }

  @Test
  void givenAFlowUp_whenTheNewDeviceLosesAgainstAHub_thenTheRemedyFitsThatCause() {
    SimulatedMember device = fleet.replace(hub, fleet.join("pump", "", Map.of()));
    fleet.await("it has joined", () -> device.joined().isDone());
    DocId docId = create(device, "p", "starting");
    awaitPumps(hub, "starting 1");
    IntStream.range(0, 5).forEach(i -> update(hub, docId, "stopped"));
    update(device, docId, "alarm");
    fleet.await("it reports the loss", () -> !device.replication().account().entries().isEmpty());

    update(device, docId, "alarm again");

    awaitPumps(hub, "stopped 8");
    assertThat(device.replication().account().entries())
        .singleElement()
        .returns(Reason.REPLACED_DEVICE.label(), AccountEntry::reason);
    assertThat(Reason.REPLACED_DEVICE.remedy())
        .contains("another member")
        .endsWith("Write the values again at a hub.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both"})
  void givenTheFirstValueOfThePredecessor_whenItsHistoryArrives_thenTheValueWins(String direction) {
    apply(hub, YAML.replace("up}", direction + "}"));
    SimulatedMember old = fleet.join("old", "", Map.of());
    run(old);
    old.kill();
    hub.fleet().revoke("old", true, Confirmation.GIVEN);
    SimulatedMember device = fleet.node("new");
    device.start();
    device.replica().addSchema(PUMP);
    create(device, "p", "starting");

    device.kill();
    device.useFleet(invite(hub, "old", "", Map.of()));
    device.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(pumps(hub)).containsExactly("starting 21").isEqualTo(pumps(device));
    assertThat(device.replication().account().entries()).isEmpty();
  }
}
