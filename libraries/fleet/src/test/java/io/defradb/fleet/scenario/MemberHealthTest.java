package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member whose machine is at fault is not ok. */
@Tag("slow")
class MemberHealthTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Reading { text: String }"
      flows: [{collection: Reading, direction: up, rate: 1KB/s}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember pump = fleet.join("pump", "", Map.of());

  private MemberStatus status() {
    return SimulatedFleet.find(fleet.hub, "pump").orElseThrow();
  }

  @Test
  void givenAnIdleDevice_whenItsDiskIsFull_thenItIsFailingUntilThereIsSpace() {
    fleet.run(Duration.ofMinutes(2));

    pump.disk().setFull(true);
    fleet.run(Duration.ofSeconds(10));
    assertThat(status().state()).isEqualTo(MemberStatus.State.FAILING);
    assertThat(status().report().problems()).contains("its disk is full, so it rejects all writes");
    assertThat(status().report().account().roomPercent()).isZero();

    pump.disk().setFull(false);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
    assertThat(status().report().account().roomPercent()).isEqualTo(100);
  }

  @Test
  void givenABacklogThatHasFilledTheDisk_whenTheDeviceRestarts_thenItDeliversAndEvictsIt() {
    SimulatedFleet.apply(
        fleet.hub,
        YAML.replace(", rate: 1KB/s", "") + "retention: [{collection: Reading, evictAfter: 1s}]");
    fleet.run(Duration.ofMinutes(2));
    fleet.hub.kill();
    for (int i = 0; i < 2_000; i++) {
      pump.replica().create("Reading", "{\"text\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    pump.disk().fillUpToReserve();
    pump.kill();
    pump.start();

    fleet.hub.start();
    fleet.run(Duration.ofMinutes(3));

    assertThat(fleet.hub.replica().state().get("Reading").size()).isEqualTo(2_000);
    assertThat(pump.replica().state().get("Reading").size()).isZero();
  }

  @Test
  void givenNoFreeByte_whenEvictionsFail_thenTheDeviceRarelyAsksItsHubAndEvictsAfterwards() {
    SimulatedFleet.apply(
        fleet.hub,
        YAML.replace(", rate: 1KB/s", "") + "retention: [{collection: Reading, evictAfter: 1m}]");
    fleet.run(Duration.ofSeconds(10));
    for (int i = 0; i < 500; i++) {
      pump.replica().create("Reading", "{\"text\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    fleet.run(Duration.ofSeconds(50));
    pump.disk().setFull(true);
    fleet.run(Duration.ofSeconds(40));
    long before = pump.exchangedBytes();

    fleet.run(Duration.ofMinutes(1));

    assertThat(pump.exchangedBytes() - before).isLessThan(50_000);
    pump.disk().setFull(false);
    fleet.run(Duration.ofSeconds(30));
    assertThat(pump.replica().state().get("Reading")).isEmpty();
  }

  @Test
  void givenNoFreeByte_whenTheDeviceReconnects_thenItsStatusDoesNotBlameTheHubsDisk() {
    fleet.run(Duration.ofMinutes(1));
    fleet.hub.kill();
    pump.disk().setFull(true);
    fleet.hub.start();
    fleet.run(Duration.ofMinutes(1));

    assertThat(pump.syncProblems())
        .anyMatch(problem -> problem.message().contains("this node cannot store"));
  }

  @Test
  void givenTwoHubs_whenTheDiskOfTheDevicesHubIsFull_thenItDeliversToTheOtherHub() {
    var two = new SimulatedFleet(1, YAML.replace("hub-a}", "hub-a}, {name: hub-b}"), true);
    SimulatedMember hubB = two.joinHub("hub-b");
    SimulatedMember valve = two.join("valve", "", Map.of());
    two.run(Duration.ofMinutes(2));
    boolean usesFirst =
        SimulatedFleet.find(valve, "valve")
            .orElseThrow()
            .report()
            .account()
            .source()
            .equals("hub-a");
    SimulatedMember full = usesFirst ? two.hub : hubB;
    SimulatedMember healthy = usesFirst ? hubB : two.hub;

    full.disk().setFull(true);
    for (int i = 1; i <= 3; i++) { // the device returns to its preferred hub in between
      valve.replica().create("Reading", "{\"text\":\"" + i + "\"}", EncryptionChoice.NONE);
      two.run(Duration.ofMinutes(1));
      assertThat(healthy.replica().state().get("Reading")).hasSize(i);
    }

    full.disk().setFull(false);
    two.await("the hubs agree", () -> full.replica().state().equals(healthy.replica().state()));
    two.awaitState(healthy, "valve", MemberStatus.State.OK);
  }

  @Test
  void givenAFullHub_thenBothHubsShowItAndItsReadingDeviceKnowsThatItLags() {
    String yaml =
        YAML.replace("hub-a}", "hub-a}, {name: hub-b}").replace("up, rate: 1KB/s", "down");
    var two = new SimulatedFleet(1, yaml, true);
    SimulatedMember hubB = two.joinHub("hub-b");
    SimulatedMember panel = two.join("panel", "", Map.of());
    two.run(Duration.ofMinutes(2));
    boolean usesFirst = SimulatedFleet.find(panel, "panel").orElseThrow().hub().equals("hub-a");
    SimulatedMember full = usesFirst ? two.hub : hubB;
    SimulatedMember healthy = usesFirst ? hubB : two.hub;

    panel.kill(); // the hub then has a contact to store
    full.disk().setFull(true);
    panel.start();
    healthy.replica().create("Reading", "{\"text\":\"new\"}", EncryptionChoice.NONE);
    two.run(Duration.ofSeconds(15));
    assertThat(SimulatedFleet.find(healthy, full.name()).orElseThrow().report().problems())
        .contains("its disk is full, so it rejects all writes");

    two.run(Duration.ofMinutes(1));
    for (SimulatedMember viewer : List.of(healthy, full, panel)) {
      assertThat(SimulatedFleet.find(viewer, "panel").orElseThrow().findings())
          .as("at %s", viewer.name())
          .anyMatch(text -> text.contains("has lacked changes of " + healthy.name()));
    }
    assertThat(panel.syncProblems()).extracting(SyncProblem::cause).containsExactly("hub_behind");

    full.disk().setFull(false);
    two.awaitState(panel, "panel", MemberStatus.State.OK);
    assertThat(panel.replica().state().get("Reading")).hasSize(1);
  }

  @Test
  void givenAFullHub_whenTheOtherHubRevokesADevice_thenItRejectsTheDeviceAndStoresThatLater() {
    var two = new SimulatedFleet(1, YAML.replace("hub-a}", "hub-a}, {name: hub-b}"), true);
    SimulatedMember full = two.joinHub("hub-b");
    SimulatedMember valve = two.join("valve", "", Map.of());
    two.run(Duration.ofMinutes(2));

    full.disk().setFull(true);
    two.hub.fleet().revoke("valve", true, Confirmation.GIVEN);
    two.run(Duration.ofSeconds(15));
    assertThat(SimulatedFleet.find(full, "valve").orElseThrow().state())
        .isEqualTo(MemberStatus.State.REVOKED);
    assertThat(full.host().isConnected(valve.id())).isFalse();
    assertThat(SimulatedFleet.find(two.hub, "hub-b").orElseThrow().state())
        .isEqualTo(MemberStatus.State.FAILING);

    List.of(two.hub, valve).forEach(SimulatedMember::kill);
    full.disk().setFull(false);
    two.run(Duration.ofSeconds(10));
    full.kill();
    full.start();
    assertThat(SimulatedFleet.find(full, "valve").orElseThrow().state())
        .isEqualTo(MemberStatus.State.REVOKED);
  }

  @Test
  void givenABacklog_whenTheClockIsSetBack_thenItIsOverdue() {
    fleet.run(Duration.ofSeconds(40));
    for (int i = 0; i < 600; i++) {
      pump.replica().create("Reading", "{\"text\":\"" + i + "\"}", EncryptionChoice.NONE);
      pump.replica().create("Reading", "{\"text\":\"-" + i + "\"}", EncryptionChoice.NONE);
    }
    pump.kill();
    pump.setClockOffset(Duration.ofDays(-1));
    pump.start();
    fleet.run(Duration.ofSeconds(70));

    assertThat(status().report().backlog()).isPositive();
    assertThat(status().state()).isEqualTo(MemberStatus.State.LAGGING);
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().comparisons())
        .extracting(FleetCheck.Comparison::result)
        .containsExactly(FleetCheck.Result.UNVERIFIED);
  }
}
