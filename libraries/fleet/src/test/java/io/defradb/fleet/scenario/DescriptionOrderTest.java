package io.defradb.fleet.scenario;

import static io.defradb.fleet.testing.SimulatedFleet.apply;
import static io.defradb.fleet.testing.SimulatedFleet.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.state.FleetStore;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the file which was applied last stays in force, or that the status says why not. */
@Tag("slow")
class DescriptionOrderTest {
  private static final String PRICES = ", {collection: Price, direction: down}";

  private final SimulatedFleet fleet = new SimulatedFleet(1, file("", PRICES));
  private final SimulatedMember hub = fleet.hub;

  private static String file(String fields, String flows) {
    return """
    name: plants
    hubs: [{name: hub-a}, {name: hub-b}]
    schema: "type Reading { value: Int %s } type Price { cents: Int }"
    flows: [{collection: Reading, direction: up} %s]
    """
        .formatted(fields, flows);
  }

  private static boolean isInForce(SimulatedMember hub, String file) {
    return hub.fleet().plan(file, Principal.NODE).steps().isEmpty();
  }

  private static MemberReport report(SimulatedMember hub) {
    return find(hub, hub.name()).orElseThrow().report();
  }

  /** Rolls out files, and restores the hub to the time before them while the device is down. */
  private SimulatedMember loseRollouts(String... files) {
    SimulatedMember pump = fleet.join("pump", "", Map.of());
    SimulatedDisk.Copy backup = hub.disk().copy();
    Stream.of(files).forEach(file -> apply(hub, file));
    fleet.await(
        "the device has them",
        () -> find(pump, "pump").orElseThrow().report().description() == files.length + 1);
    pump.kill();
    hub.kill();
    hub.disk().restore(backup);
    hub.start();
    fleet.run(Duration.ofSeconds(10));
    return pump;
  }

  @Test
  void
      givenARestoredHubWithALaterFile_whenADeviceBringsAHigherNumber_thenTheRemovedFlowSendsNothing() {
    SimulatedMember pump =
        loseRollouts(file("unit: String", PRICES), file("unit: String note: String", PRICES));
    String last = file("unit: String note: String", "");
    apply(hub, last);
    hub.replica().create("Price", "{\"cents\":99}", EncryptionChoice.NONE);

    pump.start();
    pump.replica().create("Reading", "{\"value\":1,\"note\":\"n\"}", EncryptionChoice.NONE);

    fleet.await(
        "the reading has arrived",
        () -> hub.replica().state().get("Reading").toString().contains("\"n\""));
    fleet.awaitState(hub, "pump", State.OK);
    assertThat(isInForce(hub, last)).isTrue();
    assertThat(pump.replica().state().get("Price")).isEmpty();
    assertThat(report(hub).notes()).singleElement().asString().contains("again, as description 4");
  }

  @Test
  void givenARestoredHubWithoutALaterFile_whenADeviceBringsTheLostDescription_thenItIsInForce() {
    SimulatedMember pump = loseRollouts(file("", ""));

    pump.start();

    fleet.await("the hub has it", () -> isInForce(hub, file("", "")));
    assertThat(report(hub).notes()).isEmpty();
  }

  @Test
  void givenAFileThatChangesNothingAtARestoredHub_whenALostDescriptionReturns_thenTheFileStays() {
    SimulatedMember pump = loseRollouts(file("", ""));
    assertThat(apply(hub, file("", PRICES)).steps()).isEmpty();

    pump.start();

    fleet.await("it was applied again", () -> report(hub).description() == 3);
    assertThat(isInForce(hub, file("", PRICES))).isTrue();
  }

  @Test
  void givenALaterFileThatLacksAField_whenItIsDisplaced_thenTheHubFailsUntilAFileIsApplied() {
    SimulatedMember pump =
        loseRollouts(file("unit: String", PRICES), file("unit: String note: String", PRICES));
    apply(hub, file("unit: String", ""));

    pump.start();

    fleet.awaitState(hub, "hub-a", State.FAILING);
    hub.kill();
    hub.start();
    assertThat(report(hub).problems())
        .anyMatch(it -> it.contains("has displaced") && it.contains("Reading.note"));
    apply(hub, file("unit: String note: String", PRICES));
    fleet.awaitState(hub, "hub-a", State.OK);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 0", "1, -1000", "2, -1000", "1, 1000"})
  void givenFilesAtTwoPartitionedHubs_whenTheyMeet_thenTheLaterWinsOrItsHubNamesTheDisplacement(
      int earlierFiles, int days) {
    SimulatedMember second = fleet.joinHub("hub-b");
    second.setClockOffset(Duration.ofDays(days));
    fleet.run(Duration.ofSeconds(10));
    fleet.network.part("hub-a", "hub-b");
    for (int i = 1; i <= earlierFiles; i++) {
      apply(hub, file("", PRICES.replace("down", "down, priority: " + i)));
    }
    fleet.run(Duration.ofSeconds(10));
    apply(second, file("", ""));

    fleet.network.join("hub-a", "hub-b");

    fleet.await(
        "the hubs agree", () -> isInForce(hub, file("", "")) == isInForce(second, file("", "")));
    fleet.run(Duration.ofMinutes(1));
    assertThat(List.of(hub, second)).allMatch(each -> isInForce(each, file("", "")) == days >= 0);
    assertThat(Stream.of(hub, second).flatMap(each -> report(each).notes().stream()))
        .anyMatch(note -> note.startsWith("Description"));
  }

  @Test
  void
      givenAHubWhoseClockIsBehind_whenItAppliesAFileAfterAnotherHub_thenThatFileStaysWithoutANote() {
    SimulatedMember second = fleet.joinHub("hub-b");
    second.setClockOffset(Duration.ofDays(-1000));

    apply(second, file("", ""));

    fleet.await("the other hub has it", () -> isInForce(hub, file("", "")));
    assertThat(report(hub).notes()).isEmpty();
  }

  @Test
  void givenATypeThatOnlyADeadHubRolledOut_thenNoCheckIsEqualAndItsWritesAreWithheld() {
    String withAlarms =
        file("", ", {collection: Alarm, direction: up}")
            .replace("type Price", "type Alarm { level: Int } type Price");
    SimulatedMember dead = fleet.joinHub("hub-b");
    SimulatedMember pump = fleet.join("pump", "", Map.of());
    hub.kill();
    apply(dead, withAlarms);
    fleet.await("the device has it", () -> report(pump).description() == 2);
    dead.kill();
    pump.kill();
    hub.start();
    hub.fleet().revoke("hub-b", true, Confirmation.GIVEN);
    pump.start();
    fleet.run(Duration.ofSeconds(30));

    var check = hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).isEqualTo(FleetCheck.Result.UNVERIFIED);

    apply(hub, file("unit: String", ""));
    fleet.run(Duration.ofSeconds(30));
    pump.replica().create("Alarm", "{\"level\":1}", EncryptionChoice.NONE);
    fleet.run(Duration.ofMinutes(1));
    assertThat(find(hub, "pump").orElseThrow().report().problems())
        .anyMatch(problem -> problem.contains("1 document of Alarm are withheld (no_flow)"));

    apply(hub, withAlarms.replace("value: Int", "value: Int unit: String"));
    fleet.awaitState(hub, "pump", State.OK);
    assertThat(hub.replica().state().get("Alarm")).hasSize(1);
  }

  @Test
  void givenAPushOfATypeThatTheHubLacks_whenItHasTheTypeAndTheCommit_thenItsNoteEnds() {
    String withAlarms =
        file("", ", {collection: Alarm, direction: up}")
            .replace("type Price", "type Alarm { level: Int } type Price");
    SimulatedMember dead = fleet.joinHub("hub-b");
    SimulatedMember pump = fleet.join("pump", "", Map.of());
    hub.kill();
    apply(dead, withAlarms);
    fleet.await("the device has it", () -> report(pump).description() == 2);
    dead.kill();
    pump.replica().create("Alarm", "{\"level\":1}", EncryptionChoice.NONE);
    pump.kill();
    hub.start();
    hub.fleet().revoke("hub-b", true, Confirmation.GIVEN);
    pump.start();
    fleet.await("it is noted", () -> report(hub).notes().toString().contains("missing_collection"));

    apply(hub, withAlarms);
    fleet.await("it has arrived", () -> hub.replica().state().get("Alarm").size() == 1);
    fleet.run(Duration.ofSeconds(15));

    assertThat(hub.replication().warnings()).isEmpty();
  }

  @Test
  void givenADescriptionThatOnlyADeviceGotFromADeadHub_thenTheStatusSaysSoAndTheNextFileWins() {
    SimulatedMember dead = fleet.joinHub("hub-b");
    SimulatedMember pump = fleet.join("pump", "", Map.of());
    hub.kill();
    apply(dead, file("unit: String", PRICES));
    apply(dead, file("unit: String note: String", PRICES));
    fleet.await("the device has them", () -> report(pump).description() == 3);
    dead.kill();
    pump.kill();
    hub.start();
    hub.fleet().revoke("hub-b", true, Confirmation.GIVEN);
    pump.start();
    fleet.run(Duration.ofSeconds(30));

    assertThat(find(hub, "pump").orElseThrow().findings())
        .singleElement()
        .asString()
        .contains("a description that this hub lacks");

    assertThat(apply(hub, file("unit: String note: String", "")).number()).isEqualTo(4);
    fleet.awaitState(hub, "pump", MemberStatus.State.OK);
    assertThat(report(pump).description()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenADescriptionOfADeadHubOnADevice_whenTheUnchangedFileIsApplied_thenItReplacesThatOne(
      boolean isRevocationLost) {
    SimulatedMember dead = fleet.joinHub("hub-b");
    SimulatedMember pump = fleet.join("pump", "", Map.of());
    hub.kill();
    apply(dead, file("", ""));
    fleet.await("the device has it", () -> report(pump).description() == 2);
    dead.kill();
    pump.kill();
    hub.start();
    hub.fleet().revoke("hub-b", true, Confirmation.GIVEN);
    if (isRevocationLost) { // a restored hub can get only the charter back
      var removal = new FleetStore.Change(FleetStore.Table.REVOCATION, dead.id().bytes(), null);
      new FleetStore(hub.replica().database()).write(List.of(removal));
      hub.kill();
      hub.start();
    }
    pump.start();
    fleet.run(Duration.ofSeconds(30));

    assertThat(apply(hub, file("", PRICES)).steps()).singleElement().asString().contains("Replace");

    fleet.awaitState(hub, "pump", State.OK);
    assertThat(apply(hub, file("", PRICES)).steps()).isEmpty();
  }

  @Test
  void givenAReportOfADescriptionThatNoHubHasSigned_thenTheNextNumberIgnoresIt() {
    SimulatedMember pump = fleet.join("pump", "", Map.of());
    pump.kill();
    fleet.run(Duration.ofMinutes(1));
    var registry = new Registry(new FleetStore(hub.replica().database()));
    registry.recordContact(
        pump.id(),
        "hub-a",
        find(hub, "hub-a").orElseThrow().lastContact(),
        new MemberReport(
            "", 900, "", 0, Duration.ZERO, -1, 0, 0, 0, List.of(), List.of(), MemberAccount.EMPTY));
    registry.save();
    hub.kill();
    hub.start();
    assertThat(find(hub, "pump").orElseThrow().report().description()).isEqualTo(900);

    assertThat(apply(hub, file("unit: String", PRICES)).number()).isEqualTo(2);
  }
}
