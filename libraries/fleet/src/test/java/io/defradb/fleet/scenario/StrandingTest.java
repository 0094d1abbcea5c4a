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

import io.defradb.acp.Principal;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.Stranding;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that operations which strand a backlog need a confirmation. */
@Tag("slow")
class StrandingTest {
  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;

  private static final MemberChange TO_SOUTH = new MemberChange("pump", "", SOUTH, Set.of());

  /** Returns a connected device whose flow is so slow that it reports a backlog. */
  private SimulatedMember joinWithBacklog() {
    apply(hub, YAML.replace("direction: both", "direction: both, rate: 1KB/s"));
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    IntStream.range(0, 400).forEach(value -> write(pump, "north", value));
    fleet.await(
        "the hub knows the backlog",
        () ->
            find(hub, "pump")
                .map(MemberStatus::report)
                .filter(it -> it.backlogAge().toSeconds() >= 4)
                .isPresent());
    return pump;
  }

  private static void assertStrands(Runnable operation, String text) {
    assertThatThrownBy(operation::run)
        .hasMessageContaining(text)
        .extracting(error -> ((DefraException) error).code())
        .isEqualTo(ErrorCode.STRANDS_DATA);
  }

  @Test
  void givenAMisspelledLabel_whenTheFileIsPlanned_thenAWarningNamesTheDevices() {
    fleet.join("pump", "", NORTH);
    fleet.join("valve", "", SOUTH);

    assertThat(hub.fleet().plan(YAML, Principal.NODE).warnings()).isEmpty();
    assertThat(
            hub.fleet().plan(YAML.replace("label.site", "label.stie"), Principal.NODE).warnings())
        .singleElement()
        .asString()
        .contains("pump (devices: 2)", "the label stie is missing");
  }

  @Test
  void givenDevices_whenAFileReplacesEveryAddressOfTheirHubs_thenItsPlanWarns() {
    String typo = YAML.replace("name: hub-a", "name: hub-a, address: 'typo.example:9171'");
    assertThat(hub.fleet().plan(typo, Principal.NODE).warnings()).isEmpty();

    fleet.join("pump", "", NORTH);

    assertThat(hub.fleet().plan(typo, Principal.NODE).warnings())
        .singleElement()
        .asString()
        .contains("devices dial only the new addresses");
  }

  @Test
  void givenAKnownBacklog_whenAFileMovesTheDeviceToAGroupWithoutAJoinedHub_thenItIsRejected() {
    joinWithBacklog();
    String moved =
        YAML.replace("name: hub-b", "name: hub-b, group: n") + "groups: {n: {site: north}}";

    assertStrands(
        () -> hub.fleet().apply(moved, 0, Principal.NODE, Confirmation.REQUIRED_IF_KNOWN),
        "Reading");
  }

  @Test
  void givenAKnownBacklog_whenAnOperationWouldStrandIt_thenNothingChangesUntilItHasArrived() {
    joinWithBacklog();
    String narrower = YAML.replace("${label.site}", "${label.site} and value < 5");

    assertStrands(
        () -> hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN),
        "pump has reported a backlog of");
    assertStrands(() -> hub.fleet().change(TO_SOUTH, Confirmation.REQUIRED_IF_KNOWN), "Reading");
    assertStrands(() -> invite(hub, "pump", "", SOUTH), "Reading");
    assertStrands(
        () -> hub.fleet().apply(narrower, 0, Principal.NODE, Confirmation.REQUIRED_IF_KNOWN),
        "Reading");
    assertStrands(
        () ->
            hub.fleet()
                .apply(
                    YAML.replace("both", "down"),
                    0,
                    Principal.NODE,
                    Confirmation.REQUIRED_IF_KNOWN),
        "Reading");
    assertThat(hub.fleet().plan(narrower, Principal.NODE).strandings())
        .singleElement()
        .returns(true, Stranding::isKnown);

    fleet.await("the backlog has arrived", () -> count(hub) == 400);
    fleet.run(Duration.ofSeconds(10));
    assertThat(hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_POSSIBLE)).isEmpty();
    assertThat(hub.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAKnownBacklog_whenFlowsAreWidenedOrAnUnusedLabelChanges_thenNoConfirmationIsNeeded() {
    joinWithBacklog();

    var shift = new MemberChange("pump", "", Map.of("shift", "late"), Set.of());
    assertThat(hub.fleet().change(shift, Confirmation.REQUIRED_IF_POSSIBLE)).isEmpty();
    String wider = YAML.replace("${label.site}", "${label.site} or value > 5");
    assertThat(
            hub.fleet()
                .apply(wider, 0, Principal.NODE, Confirmation.REQUIRED_IF_KNOWN)
                .strandings())
        .isEmpty();

    fleet.await("the backlog has arrived", () -> count(hub) == 400);
  }

  @Test
  void givenAKnownBacklog_whenTheRevocationFailsOnAFullDisk_thenNothingCountsAsLost() {
    joinWithBacklog();
    hub.disk().fillUpToReserve();

    assertThatThrownBy(() -> hub.fleet().revoke("pump", true, Confirmation.GIVEN))
        .hasMessageContaining("no space");

    assertThat(hub.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAKnownBacklog_whenTheRevocationIsConfirmed_thenTheAccountOfTheHubHasItAsLost() {
    SimulatedMember pump = joinWithBacklog();

    Stranding stranded = hub.fleet().revoke("pump", true, Confirmation.GIVEN).get(0);

    assertThat(stranded.documents()).isGreaterThanOrEqualTo(400 - count(hub));
    assertThat(hub.replication().account().entries())
        .singleElement()
        .returns(Reason.REVOKED_BACKLOG.label(), AccountEntry::reason)
        .returns("Reading", AccountEntry::collection)
        .returns(stranded.documents(), AccountEntry::count);
    assertThat(hub.replication().account().entries().get(0).samples())
        .isNotEmpty()
        .allMatch(docId -> has(pump, docId) && !has(hub, docId));
  }

  @Test
  void givenABacklogThatHasArrivedSinceTheLastReport_whenRevoked_thenNothingCountsAsLost() {
    SimulatedMember pump = joinSlowPump(90);
    fleet.await("it has reported", () -> find(hub, "pump").orElseThrow().report().backlog() > 0);
    assertThat(fleet.network.schedule().runUntil(() -> count(hub) == 90, Duration.ofMinutes(5)))
        .as("all has arrived, and the next report has not")
        .isTrue();
    pump.kill();
    fleet.awaitState(hub, "pump", State.SILENT);
    assertThat(find(hub, "pump").orElseThrow().report().backlog()).isPositive();

    hub.fleet().revoke("pump", true, Confirmation.GIVEN);

    assertThat(hub.replication().account().entries()).isEmpty();
  }

  private SimulatedMember joinSlowPump(int backlog) {
    apply(hub, YAML.replace("direction: both", "direction: both, rate: 1KB/s"));
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    fleet.run(Duration.ofMinutes(1));
    IntStream.range(0, backlog).forEach(value -> write(pump, "north", value));
    return pump;
  }

  private static boolean has(SimulatedMember node, String docId) {
    return node.replica().state().get("Reading").toString().contains(docId);
  }

  @Test
  void givenAnOfflineDeviceWhoseLastBacklogWasYoung_whenRevoked_thenTheHubHasItAsLost() {
    SimulatedMember pump = joinSlowPump(400);
    apply(hub, YAML.replace("direction: both", "direction: both, rate: 2KB/s")); // causes a report
    fleet.await("it has reported", () -> find(hub, "pump").orElseThrow().report().backlog() > 0);
    pump.kill();
    fleet.awaitState(hub, "pump", State.SILENT);

    Stranding stranded = hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN).get(0);

    assertThat(hub.replication().account().entries())
        .singleElement()
        .returns("Reading", AccountEntry::collection)
        .returns(stranded.documents(), AccountEntry::count);
  }

  @Test
  void givenWithheldWrites_whenTheRevocationIsConfirmed_thenTheHubNamesThem() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    write(pump, "typo", 1);
    fleet.awaitState(hub, "pump", State.FAILING);

    hub.fleet().revoke("pump", true, Confirmation.GIVEN);

    assertThat(hub.replication().account().entries())
        .singleElement()
        .returns("Reading", AccountEntry::collection)
        .returns(1L, AccountEntry::count)
        .returns(pump.replication().account().entries().get(0).samples(), AccountEntry::samples);
  }

  @Test
  void givenADeviceThatKnowsOfItsRevocation_thenItsWritesAreWithheldAlsoAfterARestart() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    write(pump, "north", 0);
    fleet.run(Duration.ofSeconds(30));
    hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.awaitState(pump, "pump", State.REVOKED);
    hub.kill();
    pump.kill();
    pump.start();

    write(pump, "north", 1);

    assertThat(pump.replication().account().pending()).isZero();
    assertThat(pump.replication().account().entries())
        .singleElement()
        .returns(AccountEntry.State.WITHHELD, AccountEntry::state)
        .returns("revoked", AccountEntry::reason)
        .returns("Reading", AccountEntry::collection)
        .returns(1L, AccountEntry::count)
        .matches(entry -> has(pump, entry.samples().get(0)));
    assertThat(find(pump, "pump").orElseThrow().report().backlog()).isEqualTo(1);
  }

  @Test
  void givenAConfirmedChangeOfLabels_thenTheBacklogIsWithheldAndArrivesWhenTheChangeIsUndone() {
    SimulatedMember pump = joinWithBacklog();

    hub.fleet().change(TO_SOUTH, Confirmation.GIVEN);
    fleet.awaitState(hub, "pump", State.FAILING);
    fleet.run(Duration.ofMinutes(1));

    assertThat(pump.replication().account().count(AccountEntry.State.WITHHELD))
        .isGreaterThanOrEqualTo(400 - count(hub))
        .isPositive();
    assertStrands(
        () -> hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN),
        "pump withholds undelivered changes");
    hub.fleet()
        .change(new MemberChange("pump", "", NORTH, Set.of()), Confirmation.REQUIRED_IF_KNOWN);
    fleet.await("the backlog has arrived", () -> count(hub) == 400);
    fleet.awaitState(hub, "pump", State.OK);
  }

  @Test
  void givenAcknowledgedWithheldWrites_whenTheDeviceIsRevoked_thenTheyStillNeedAConfirmation() {
    write(fleet.join("pump", "", NORTH), "typo", 1);
    fleet.awaitState(hub, "pump", State.FAILING);
    hub.fleet().acknowledge("pump", find(hub, "pump").orElseThrow().report().account().ids());
    fleet.run(Duration.ofSeconds(30));
    assertThat(find(hub, "pump").orElseThrow().state()).isEqualTo(State.OK);

    assertStrands(
        () -> hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN),
        "pump withholds undelivered changes");
  }

  @Test
  void givenARestoredHub_whenADeviceReturns_thenItsBacklogIsUnknownUntilItHasCheckedTheHub() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    fleet.run(Duration.ofMinutes(1));
    hub.replica().database().sync();
    SimulatedDisk.Copy copy = hub.disk().copy();
    IntStream.range(0, 50).forEach(value -> write(pump, "north", value));
    fleet.run(Duration.ofMinutes(1));
    var written = hub.replica().state();
    List.of(pump, hub).forEach(SimulatedMember::kill);
    hub.disk().restore(copy);
    hub.start();
    MemberReport old = find(hub, "pump").orElseThrow().report();
    fleet.network.delay(Duration.ofMillis(200), Duration.ofMillis(200));
    pump.start();
    for (int i = 0; i < 1_000 && old.equals(find(hub, "pump").orElseThrow().report()); i++) {
      fleet.run(Duration.ofMillis(20));
    }

    assertStrands(
        () -> hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_POSSIBLE),
        "is still checking");
    fleet.await("it has delivered", () -> find(hub, "pump").orElseThrow().report().hasDelivered());
    assertThat(hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_POSSIBLE)).isEmpty();
    assertThat(hub.replica().state()).isEqualTo(written);
  }

  @Test
  void givenSilentMembers_whenRevoked_thenAScriptIsWarnedAndAStrictCallerIsRejected() {
    for (SimulatedMember node : List.of(fleet.join("pump", "", NORTH), fleet.joinHub("hub-b"))) {
      fleet.awaitState(hub, node.name(), State.OK);
      node.kill();
      fleet.awaitState(hub, node.name(), State.SILENT);

      assertStrands(
          () -> hub.fleet().revoke(node.name(), true, Confirmation.REQUIRED_IF_POSSIBLE),
          "its backlog is unknown");
      assertThat(hub.fleet().revoke(node.name(), true, Confirmation.REQUIRED_IF_KNOWN))
          .singleElement()
          .returns(false, Stranding::isKnown);
    }
  }

  @Test
  void givenADeviceAtAnotherHub_whenRevoked_thenItsBacklogIsUnknownAndThatHubIsNamed() {
    SimulatedMember pump = fleet.join("pump", "", NORTH);
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.run(Duration.ofMinutes(2));
    String linked = find(pump, "pump").orElseThrow().hub();
    SimulatedMember other = linked.equals(hub.name()) ? second : hub;
    other.host().disconnect(pump.id());
    fleet.await("only one hub is connected", () -> !other.host().isConnected(pump.id()));
    fleet.run(Duration.ofSeconds(1));

    assertStrands(
        () -> other.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_POSSIBLE),
        "pump is connected to " + linked);
  }

  @Test
  void givenTheLastHubOfAGroup_whenRevoked_thenItNeedsAConfirmation() {
    apply(hub, YAML.replace("name: hub-b", "name: hub-b, group: n") + "groups: {n: {site: north}}");
    fleet.joinHub("hub-b");

    assertStrands(
        () -> hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN),
        "last hub of the group n");
  }
}
