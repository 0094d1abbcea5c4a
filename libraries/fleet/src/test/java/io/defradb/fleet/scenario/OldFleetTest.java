package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.create;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.account.AccountEntry;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fleet whose oldest documents have left no trace reports a loss only if there is one. */
@Tag("slow")
class OldFleetTest {
  private static final String YAML =
      """
      name: plants
      hubs: [%s]
      schema: "type Reading { name: String }"
      flows: [{collection: Reading, direction: up}]
      retention: [%s]
      """;
  private static final String EXPIRY =
      "{collection: Reading, role: hub, evictAfter: 10m, dropUnconfirmed: true, acceptLimits: true}";

  @Test
  void givenOneConfirmationAndExpiredMarkers_whenAHubIsRestored_thenNothingIsLost() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML.formatted(
                "{name: hub-a}, {name: hub-b}",
                "{collection: Reading, evictAfter: 2s, maxSize: 1MB, confirmations: 1}"),
            true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    fleet.joinHub("hub-b");
    fleet.run(Duration.ofSeconds(30));
    var copy = fleet.hub.disk().copy();
    for (int i = 0; i < 800; i++) {
      create(device, "r" + i);
      fleet.run(Duration.ofMillis(20));
    }
    fleet.run(Duration.ofSeconds(30));

    restore(fleet, copy);

    assertThat(readings(device)).isEmpty();
    assertThat(readings(fleet.hub)).hasSize(800);
    assertThat(device.replication().account().entries()).isEmpty();
  }

  @Test
  void givenADeviceThatHasRecovered_whenItSwitchesHubs_thenItsEvictedReadingsAreNotListedToIt() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML.formatted("{name: hub-a}, {name: hub-b}", "{collection: Reading, evictAfter: 2s}"),
            true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.run(Duration.ofMinutes(2));
    for (int i = 0; i < 1_000; i++) {
      create(device, "r" + i);
    }
    fleet.await("they are evicted", () -> readings(device).isEmpty());
    boolean usesFirst = SimulatedFleet.find(device, "pump").orElseThrow().hub().equals("hub-a");
    long before = device.exchangedBytes();

    (usesFirst ? fleet.hub : second).kill();
    create(device, "later");
    fleet.run(Duration.ofMinutes(1));

    assertThat(readings(usesFirst ? second : fleet.hub)).hasSize(1_001);
    assertThat(device.exchangedBytes() - before).isLessThan(30_000);
  }

  @Test
  void givenARestoredHub_whenADeviceRestarts_thenTheReadingsOfTheBackupAreNotListedToIt() {
    var fleet =
        new SimulatedFleet(
            1, YAML.formatted("{name: hub-a}", "{collection: Reading, evictAfter: 2s}"), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    for (int i = 0; i < 1_000; i++) {
      create(device, "r" + i);
    }
    fleet.run(Duration.ofMinutes(15));
    var copy = fleet.hub.disk().copy();
    create(fleet.hub, "later");
    device.stop();
    device.start();
    fleet.run(Duration.ofMinutes(1));
    restore(fleet, copy);

    device.stop();
    device.start();
    long before = device.exchangedBytes();
    fleet.run(Duration.ofMinutes(1));

    assertThat(device.exchangedBytes() - before).isLessThan(30_000);
  }

  @Test
  void givenAHubWhoseDocumentsExpire_whenItIsRestored_thenOnlyAYoungDocumentIsLost() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML.formatted("{name: hub-a}", EXPIRY + ", {collection: Reading, evictAfter: 10s}"),
            true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    var copy = fleet.hub.disk().copy();
    create(device, "old");
    fleet.run(Duration.ofMinutes(11));
    DocId young = create(device, "young");
    fleet.run(Duration.ofMinutes(1));
    assertThat(readings(fleet.hub)).hasSize(1);
    assertThat(readings(device)).isEmpty();

    restore(fleet, copy);

    assertThat(device.replication().account().entries())
        .flatExtracting(AccountEntry::samples)
        .containsExactly(young.text());
  }

  @Test
  void givenADocumentThatWasEvictedBeforeHubsHadAnAge_whenTheHubLosesIt_thenItIsLost() {
    String onDevices = "{collection: Reading, evictAfter: 10s}";
    var fleet = new SimulatedFleet(1, YAML.formatted("{name: hub-a}", onDevices), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    var copy = fleet.hub.disk().copy();
    DocId young = create(device, "young");
    fleet.await("it is evicted", () -> readings(device).isEmpty());
    SimulatedFleet.apply(fleet.hub, YAML.formatted("{name: hub-a}", EXPIRY + ", " + onDevices));
    fleet.run(Duration.ofMinutes(1));

    restore(fleet, copy);

    assertThat(device.replication().account().entries())
        .flatExtracting(AccountEntry::samples)
        .containsExactly(young.text());
  }

  @Test
  void givenADeviceThatKeepsDocumentsLongerThanItsHub_thenItNeitherSendsThemAgainNorKeepsThem() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML.formatted("{name: hub-a}", EXPIRY + ", {collection: Reading, evictAfter: 20m}"),
            true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "old");
    fleet.run(Duration.ofMinutes(11));
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL.repairing()).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).isEqualTo(FleetCheck.Result.EQUAL);
    assertThat(readings(fleet.hub)).isEmpty();

    fleet.run(Duration.ofMinutes(10));

    assertThat(readings(device)).isEmpty();
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
    fleet.awaitState(fleet.hub, "hub-a", MemberStatus.State.OK);
  }

  @Test
  void givenTwoHubsWhoseDocumentsExpire_whenOneIsDownForAWhile_thenBothEvictAndAllAreOk() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML.formatted(
                "{name: hub-a}, {name: hub-b}",
                EXPIRY + ", {collection: Reading, evictAfter: 10s}"),
            true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    SimulatedMember second = fleet.joinHub("hub-b");
    create(device, "first");
    fleet.run(Duration.ofMinutes(1));
    assertThat(readings(device)).as("both hubs have confirmed it").isEmpty();

    second.kill();
    create(device, "second");
    fleet.run(Duration.ofMinutes(15));
    second.start();
    fleet.run(Duration.ofMinutes(2));
    requireOk(fleet);
    fleet.run(Duration.ofMinutes(10));

    assertThat(List.of(device, fleet.hub, second)).allMatch(it -> readings(it).isEmpty());
    requireOk(fleet);
  }

  @Test
  void givenAHubThatWasRestoredAfterDocumentsHadExpired_thenACheckDoesNotMissThem() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML.formatted(
                "{name: hub-a}, {name: hub-b}",
                EXPIRY + ", {collection: Reading, evictAfter: 10s}"),
            true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.run(Duration.ofSeconds(30));
    boolean usesFirst = SimulatedFleet.find(device, "pump").orElseThrow().hub().equals("hub-a");
    SimulatedMember used = usesFirst ? fleet.hub : second;
    var copy = used.disk().copy();
    create(device, "old");
    fleet.run(Duration.ofMinutes(12));

    used.kill();
    used.disk().restore(copy);
    used.start();
    fleet.run(Duration.ofMinutes(5));

    assertThat(SimulatedFleet.find(device, "pump").orElseThrow().hub()).isEqualTo(used.name());
    requireOk(fleet);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAHubThatStartsMuchLater_thenNothingExpiresUntilACorrectionOrForADay(boolean isRight) {
    var fleet = new SimulatedFleet(1, YAML.formatted("{name: hub-a}", EXPIRY), true);
    create(fleet.hub, "young");
    fleet.run(Duration.ofMinutes(1));

    fleet.hub.stop();
    fleet.hub.setClockOffset(Duration.ofDays(400));
    fleet.hub.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(readings(fleet.hub)).hasSize(1);
    fleet.awaitState(fleet.hub, "hub-a", MemberStatus.State.FAILING);
    if (isRight) {
      fleet.run(Duration.ofDays(1));
    } else {
      fleet.hub.setClockOffset(Duration.ZERO);
      fleet.run(Duration.ofMinutes(1));
    }
    fleet.awaitState(fleet.hub, "hub-a", MemberStatus.State.OK);
    assertThat(readings(fleet.hub)).hasSize(isRight ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAHubWhoseClockJumpsAhead_thenNothingExpiresUntilACorrectionOrARestart(boolean isRight) {
    var fleet = new SimulatedFleet(1, YAML.formatted("{name: hub-a}", EXPIRY), true);
    create(fleet.hub, "young");
    fleet.run(Duration.ofMinutes(1));

    fleet.hub.setClockOffset(Duration.ofDays(400));
    fleet.run(Duration.ofMinutes(2));

    assertThat(readings(fleet.hub)).hasSize(1);
    fleet.awaitState(fleet.hub, "hub-a", MemberStatus.State.FAILING);
    if (isRight) {
      create(fleet.hub, "later");
      fleet.hub.stop();
      fleet.hub.start();
    } else {
      fleet.hub.setClockOffset(Duration.ZERO);
    }
    fleet.run(Duration.ofMinutes(1));
    fleet.awaitState(fleet.hub, "hub-a", MemberStatus.State.OK);
    assertThat(readings(fleet.hub)).hasSize(1);
    fleet.run(Duration.ofMinutes(10));
    assertThat(readings(fleet.hub)).isEmpty();
  }

  @Test
  void givenAHubWhoseClockIsSetBack_thenItsConnectedDeviceStaysOk() {
    var fleet = new SimulatedFleet(1, YAML.formatted("{name: hub-a}", ""), true);
    fleet.hub.setClockOffset(Duration.ofHours(2));
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);

    fleet.hub.setClockOffset(Duration.ZERO);
    create(device, "later");
    fleet.run(Duration.ofMinutes(6));

    assertThat(SimulatedFleet.find(fleet.hub, "pump").orElseThrow().state())
        .isEqualTo(MemberStatus.State.OK);
  }

  @Test
  void givenANewHub_thenOldDevicesMoveToItOnlyWhenItHasTheirReadings() {
    var fleet = new SimulatedFleet(1, YAML.formatted("{name: hub-a}, {name: hub-b}", ""), true);
    List<SimulatedMember> devices =
        Stream.of("d1", "d2", "d3").map(it -> fleet.join(it, "device", Map.of())).toList();
    for (int i = 0; i < 1_000; i++) {
      for (SimulatedMember device : devices) {
        create(device, device.name() + i);
      }
    }
    fleet.run(Duration.ofMinutes(15));
    Supplier<List<String>> used =
        () ->
            devices.stream()
                .map(it -> SimulatedFleet.find(it, it.name()).orElseThrow().hub())
                .toList();

    fleet.network.limitRate(20_000);
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.run(Duration.ofSeconds(5));
    fleet.network.part("hub-a", "hub-b");
    fleet.network.limitRate(Integer.MAX_VALUE);
    assertThat(readings(second)).hasSizeLessThan(3_000);
    fleet.run(Duration.ofMinutes(5));
    assertThat(used.get()).containsOnly("hub-a");

    fleet.network.join("hub-a", "hub-b");
    for (int i = 0; i < 12; i++) {
      for (SimulatedMember device : devices) {
        create(device, device.name() + "later" + i);
      }
      fleet.run(Duration.ofMinutes(5));
    }
    assertThat(used.get()).contains("hub-b");
  }

  @Test
  void givenADeviceWithAProblem_whenItIsReplaced_thenTheStatusNoLongerShowsTheProblem() {
    var fleet = new SimulatedFleet(1, YAML.formatted("{name: hub-a}", ""), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    device.disk().setFull(true);
    assertThatThrownBy(() -> create(device, "rejected")).isInstanceOf(DefraException.class);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.FAILING);

    fleet.replace(fleet.hub, device);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);

    assertThat(fleet.hub.fleet().status().orElseThrow().members())
        .hasSize(3)
        .allSatisfy(it -> assertThat(it.report().problems()).isEmpty());
  }

  private static void requireOk(SimulatedFleet fleet) {
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).as("%s", check.join()).isEqualTo(FleetCheck.Result.EQUAL);
    List.of("pump", "hub-a", "hub-b")
        .forEach(name -> fleet.awaitState(fleet.hub, name, MemberStatus.State.OK));
  }

  private static void restore(SimulatedFleet fleet, SimulatedDisk.Copy copy) {
    fleet.hub.kill();
    fleet.hub.disk().restore(copy);
    fleet.hub.start();
    fleet.run(Duration.ofMinutes(3));
  }
}
