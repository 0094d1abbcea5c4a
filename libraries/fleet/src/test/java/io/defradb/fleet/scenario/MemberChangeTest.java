package io.defradb.fleet.scenario;

import static io.defradb.fleet.scenario.SiteReadings.NORTH;
import static io.defradb.fleet.scenario.SiteReadings.SOUTH;
import static io.defradb.fleet.scenario.SiteReadings.YAML;
import static io.defradb.fleet.scenario.SiteReadings.count;
import static io.defradb.fleet.scenario.SiteReadings.write;
import static io.defradb.fleet.testing.SimulatedFleet.apply;
import static io.defradb.fleet.testing.SimulatedFleet.find;
import static io.defradb.fleet.testing.SimulatedFleet.invite;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests devices that keep their data while their labels, role or hub change. */
@Tag("slow")
class MemberChangeTest {
  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;

  private void moveSouth(SimulatedMember at) {
    at.fleet().change(new MemberChange("pump", "", SOUTH, Set.of()), Confirmation.GIVEN);
  }

  private static Map<String, String> labels(SimulatedMember viewer) {
    return find(viewer, "pump").orElseThrow().labels();
  }

  private static void restart(SimulatedMember node, String token) {
    node.kill();
    node.useFleet(token);
    node.start();
  }

  private void restore(SimulatedMember node, SimulatedDisk.Copy backup) {
    node.kill();
    node.disk().restore(backup);
    node.start();
  }

  /** Lets hub-b revoke hub-a, which has died. */
  private void retireFirstHub(SimulatedMember second) {
    second.fleet().importKey(hub.fleet().exportKey());
    hub.kill();
    second.fleet().revoke("hub-a", true, Confirmation.REQUIRED_IF_KNOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenOtherLabels_whenTheDeviceIsOrComesOnline_thenItExchangesOnlyItsNewSite(
      boolean isOffline) {
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    write(pump, "north", 1);
    write(hub, "south", 2);
    fleet.await("the hubs have both", () -> count(hub) == 2 && count(second) == 2);
    if (isOffline) {
      pump.kill();
    }

    moveSouth(second);
    fleet.run(Duration.ofSeconds(20));
    write(hub, "north", 3);
    if (isOffline) {
      pump.start();
    }

    fleet.await("it has its new site", () -> count(pump) == 2);
    write(pump, "south", 4);
    fleet.await("its write has arrived", () -> count(hub) == 4);
    fleet.awaitState(hub, "pump", State.OK);
    assertThat(count(pump)).isEqualTo(3);
    assertThat(List.of(labels(hub), labels(second), labels(pump))).containsOnly(SOUTH);
  }

  @Test
  void givenAListedDocument_whenTheFlowNarrowsBeforeItIsFetched_thenTheDeviceGivesItUp() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    fleet.awaitState(hub, "pump", State.OK);
    fleet.network.delay(Duration.ofMillis(200), Duration.ofMillis(200));
    write(hub, "north", 1);
    fleet.run(Duration.ofMillis(600)); // the hub has synced its log, and its list is on the way

    apply(hub, YAML.replace("${label.site}", "${label.site} and value > 1"));
    fleet.run(Duration.ofMinutes(2));

    assertThat(find(hub, "pump").orElseThrow().state()).isEqualTo(State.OK);
    assertThat(pump.replication().warnings().toString()).contains("could not find");
    assertThat(count(pump)).isZero();
  }

  @Test
  void givenLabelsOfAnotherGroup_whenChanged_thenTheBacklogReachesTheNewHub() {
    apply(
        hub,
        YAML.replace("name: hub-b", "name: hub-b, group: late") + "groups: {late: {shift: late}}");
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    fleet.awaitState(hub, "pump", State.OK);
    List.of("hub-a", "hub-b").forEach(name -> fleet.network.part("pump", name));
    write(pump, "north", 1);

    hub.fleet()
        .change(
            new MemberChange("pump", "", Map.of("shift", "late"), Set.of()), Confirmation.GIVEN);
    List.of("hub-a", "hub-b").forEach(name -> fleet.network.join("pump", name));

    fleet.await("the new hub has the backlog", () -> count(second) == 1);
  }

  @Test
  void givenAChangeThatLeavesAFlowWithoutItsLabel_thenItIsRejected() {
    fleet.join("pump", "", NORTH);

    Map.of(
            new MemberChange("pump", "", Map.of(), Set.of("site")),
            "site",
            new MemberChange("pump", "hub", Map.of(), Set.of()),
            "cannot become a hub",
            new MemberChange("pump", "siren", Map.of(), Set.of()),
            "no such role",
            new MemberChange("hub-a", "", SOUTH, Set.of()),
            "a hub has no labels")
        .forEach((change, error) ->
            assertThatThrownBy(() -> hub.fleet().change(change, Confirmation.GIVEN))
                .hasMessageContaining(error));
  }

  @Test
  void givenAnOldCertificate_whenShownToANeighbourOrARestoredHub_thenItGivesNoOldRights() {
    SimulatedMember valve = fleet.join("valve", "", NORTH);
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    pump.kill();
    SimulatedDisk.Copy backup = hub.disk().copy();
    moveSouth(hub);
    fleet.run(Duration.ofSeconds(10));
    restore(hub, backup);
    fleet.await("a device has brought the change back", () -> labels(hub).equals(SOUTH));
    write(hub, "north", 1);

    fleet.network.part("pump", "hub-a");
    pump.start();
    var dial = pump.host().connect(valve.addresses()).toCompletableFuture();
    fleet.await("the dial has ended", dial::isDone);
    assertThatThrownBy(dial::join).hasMessageContaining("labels have changed");
    fleet.network.join("pump", "hub-a");
    fleet.awaitState(hub, "pump", State.OK);

    assertThat(labels(pump)).isEqualTo(SOUTH);
    assertThat(count(pump)).isZero();
  }

  @Test
  void givenAChangeAtARestoredHub_whenTheDeviceBringsEarlierOnes_thenTheLastStays() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    SimulatedDisk.Copy backup = hub.disk().copy();
    for (String site : List.of("east", "west")) {
      hub.fleet()
          .change(new MemberChange("pump", "", Map.of("site", site), Set.of()), Confirmation.GIVEN);
      fleet.await("it has its label", () -> labels(pump).containsValue(site));
    }
    pump.kill();
    restore(hub, backup);

    moveSouth(hub);
    pump.start();

    fleet.await("it has the last label", () -> labels(pump).equals(SOUTH));
    assertThat(labels(hub)).isEqualTo(SOUTH);
  }

  @Test
  void givenNewTokens_whenAMemberGetsThem_thenEachTakesEffectOnceAndAnOldOneUndoesNothing() {
    String first =
        hub.fleet()
            .invite(
                new Invitation.Request("", "", NORTH, 5, Duration.ofDays(1), ""),
                Confirmation.REQUIRED_IF_KNOWN)
            .token();
    SimulatedMember pump = fleet.start("pump", invite(hub, "pump", "", NORTH));
    fleet.awaitState(hub, "pump", State.OK);

    String south = invite(hub, "pump", "", SOUTH);
    pump.fleet().join(south);
    fleet.await("it has the label of the token", () -> labels(pump).equals(SOUTH));
    restart(pump, invite(hub, "pump", "", Map.of("site", "west")));
    fleet.await("it has the next label", () -> labels(pump).containsValue("west"));
    for (String old : List.of(south, first)) {
      restart(pump, old);
      fleet.run(Duration.ofSeconds(30));
    }

    fleet.awaitState(hub, "pump", State.OK);
    assertThat(labels(hub)).containsValue("west");
    assertThat(find(hub, "pump").orElseThrow().report().notes())
        .singleElement()
        .asString()
        .contains("changed after this token");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenADeviceThatOnlyARevokedHubKnew_whenAdmittedOrGivenAToken_thenItsBacklogArrives(
      boolean usesToken) {
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.network.part("hub-a", "hub-b");
    fleet.network.part("pump", "hub-b");
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    retireFirstHub(second);
    write(pump, "north", 1);
    fleet.network.join("pump", "hub-b");

    fleet.awaitState(second, "pump", State.FAILING);
    assertThat(find(second, "pump").orElseThrow().report().problems())
        .singleElement()
        .asString()
        .contains("defradb fleet admit pump");
    assertThat(count(second)).isZero();
    if (usesToken) {
      restart(pump, invite(second, "pump", "", NORTH));
    } else {
      second.fleet().admit("pump");
    }

    fleet.await("the backlog has arrived", () -> count(second) == 1);
    fleet.awaitState(second, "pump", State.OK);
  }

  @Test
  void givenADeviceThatKnowsNoLivingHub_whenItGetsATokenOfTheReplacement_thenItsBacklogArrives() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    List.of("hub-a", "hub-b").forEach(name -> fleet.network.part("pump", name));
    write(pump, "north", 1);
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.awaitState(second, "pump", State.SILENT);
    retireFirstHub(second);
    SimulatedMember replacement =
        fleet.start("new-machine", invite(second, "hub-a", "hub", Map.of()));
    fleet.awaitState(replacement, "pump", State.SILENT);

    pump.fleet().join(invite(replacement, "pump", "", Map.of()));

    fleet.await("the backlog has arrived", () -> count(replacement) == 1 && count(second) == 1);
    assertThat(labels(pump)).isEqualTo(NORTH);
  }

  @Test
  void givenAFleetWhoseOnlyHubIsLost_whenADeviceMovesToANewFleet_thenItBringsAllItsDocuments() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    fleet.join("gone", "", NORTH).kill();
    hub.fleet().revoke("gone", true, Confirmation.REQUIRED_IF_KNOWN);
    apply(hub, YAML.replace("both", "up"));
    write(pump, "north", 1);
    fleet.await("the first hub has a reading", () -> count(hub) == 1);
    fleet.run(Duration.ofMinutes(10));
    hub.kill();
    write(pump, "north", 2);
    SimulatedMember founder = fleet.node("founder");
    founder.start();
    apply(founder, YAML);
    String former = pump.fleet().status().orElseThrow().id();
    String token =
        founder
            .fleet()
            .invite(
                new Invitation.Request("pump", "", NORTH, 1, Duration.ofDays(1), former),
                Confirmation.REQUIRED_IF_KNOWN)
            .token();

    restart(pump, token);
    fleet.await("both readings have arrived", () -> count(founder) == 2);
    restart(pump, token);

    write(founder, "north", 3);
    fleet.await("the new description is in force", () -> count(pump) == 3);
    fleet.awaitState(founder, "pump", State.OK);
  }

  @Test
  void givenATokenThatWasUsedAfterABackup_whenTheHubIsRestored_thenASecondUseIsRejectedOrNamed() {
    String token = invite(hub, "", "", NORTH);
    SimulatedDisk.Copy backup = hub.disk().copy();
    SimulatedMember first = fleet.start("first", token);
    fleet.await("it has joined", () -> first.joined().isDone());
    restore(hub, backup);
    fleet.await("it is back", () -> hub.fleet().status().orElseThrow().members().size() == 2);

    SimulatedMember second = fleet.start("second", token);
    fleet.await("the hub has responded", () -> second.joined().isDone());
    assertThatThrownBy(() -> second.joined().join()).hasMessageContaining("used up");

    first.kill();
    restore(hub, backup);
    SimulatedMember third = fleet.start("third", token);
    fleet.await("it has joined", () -> third.joined().isDone());
    first.start();
    fleet.awaitState(hub, "hub-a", State.FAILING);
    assertThat(find(hub, "hub-a").orElseThrow().report().problems())
        .singleElement()
        .asString()
        .contains("a token was used again");
  }

  @Test
  void givenARevocationThatARestoredHubHasLost_whenTheRevokedDeviceConnects_thenItStaysRevoked() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    SimulatedDisk.Copy backup = hub.disk().copy();
    hub.fleet().revoke("pump", false, Confirmation.REQUIRED_IF_KNOWN);
    fleet.awaitState(pump, "pump", State.REVOKED);

    restore(hub, backup);
    write(hub, "north", 1);

    fleet.awaitState(hub, "pump", State.REVOKED);
    assertThat(count(pump)).isZero();
  }

  @Test
  void givenADeviceThatARestoredHubHasLost_whenRevokedByItsPeerId_thenItIsRejected() {
    SimulatedDisk.Copy backup = hub.disk().copy();
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    pump.kill();
    restore(hub, backup);

    hub.fleet().revoke(pump.id().toString(), false, Confirmation.REQUIRED_IF_KNOWN);
    pump.start();

    fleet.awaitState(pump, "pump", State.REVOKED);
  }
}
