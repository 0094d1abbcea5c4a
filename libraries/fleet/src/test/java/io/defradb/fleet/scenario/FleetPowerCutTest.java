package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.create;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Members lose their power directly after a step that another member relies on. */
class FleetPowerCutTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Reading { name: String }
      flows:
        - {collection: Reading, direction: %s}
      """;

  private static void cutPower(SimulatedMember node) {
    node.cutPower();
    node.start();
  }

  /** Stops at the first moment at which the condition holds. */
  private static void runUntil(SimulatedFleet fleet, BooleanSupplier isSo) {
    assertThat(fleet.network.schedule().runUntil(isSo, Duration.ofMinutes(5))).isTrue();
  }

  private static List<String> names(SimulatedMember node) {
    return readings(node).stream().map(it -> it.get("name").asText()).sorted().toList();
  }

  @Test
  void givenCutsAfterTheFoundingTheInvitationAndTheJoin_thenTheDeviceIsAMember() {
    var fleet = new SimulatedFleet(1, YAML.formatted("up"));
    cutPower(fleet.hub);
    String token = SimulatedFleet.invite(fleet.hub, "pump", "device", Map.of());
    cutPower(fleet.hub);
    SimulatedMember device = fleet.start("pump", token);
    runUntil(fleet, () -> device.joined().isDone());
    device.joined().join();

    device.useFleet(null);
    cutPower(device);
    cutPower(fleet.hub);

    create(device, "a");
    fleet.await("the hub has the reading", () -> names(fleet.hub).equals(List.of("a")));
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
  }

  @Test
  void givenAPulledCommit_whenTheHubLosesPower_thenItKeepsItAndTheDeviceGetsTheNext() {
    var fleet = new SimulatedFleet(1, YAML.formatted("down"));
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    for (int i = 1; i <= 5; i++) {
      int count = i;
      create(fleet.hub, "r" + i);
      runUntil(fleet, () -> names(device).size() == count);

      cutPower(fleet.hub);

      assertThat(names(fleet.hub)).isEqualTo(names(device));
      fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
    }
  }

  @Test
  void givenAnEvictedDocument_whenItsKeeperLosesPower_thenTheKeeperHasIt() {
    String retention = "retention: [{collection: Reading, evictAfter: 1s}]";
    var fleet = new SimulatedFleet(1, YAML.formatted("up") + retention, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "a");
    runUntil(fleet, () -> names(device).isEmpty());

    cutPower(fleet.hub);

    assertThat(names(fleet.hub)).containsExactly("a");
  }
}
