package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.READING;
import static io.defradb.replication.testing.RetentionNodes.create;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.policy.RetentionPolicy;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.RetentionNodes;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The members of a simulated fleet follow the retention rules of its description. */
class FleetRetentionTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Reading { name: String }
      flows:
        - {collection: Reading, direction: up}
      """;

  private static SimulatedFleet fleet(String rules) {
    return new SimulatedFleet(1, YAML + "retention:\n" + rules.indent(2), true);
  }

  private static List<String> names(SimulatedMember node) {
    return readings(node).stream().map(it -> it.get("name").asText()).sorted().toList();
  }

  @Test
  void givenRulesByLabel_thenEachDeviceEvictsItsPartUntilTheRulesAreRemoved() {
    SimulatedFleet fleet =
        fleet(
            """
            - {collection: Reading, labels: {disk: small}, evictAfter: 10s}
            - {collection: Reading, filter: "name = ${name}"}
            """);
    SimulatedMember small = fleet.join("small", "device", Map.of("disk", "small"));
    SimulatedMember large = fleet.join("large", "device", Map.of());
    DocId docId = create(small, "a");
    create(large, "b");
    create(large, "large");
    fleet.await(
        "both have evicted", () -> names(small).isEmpty() && names(large).equals(List.of("b")));
    assertThat(names(fleet.hub)).containsExactly("a", "b", "large");
    assertThat(fleet.hub.retention().policies()).isEmpty();

    CompletableFuture<Void> back =
        small.replication().sync(READING, List.of(docId.text()), null).toCompletableFuture();
    fleet.await("the document has returned", back::isDone);
    back.join();
    assertThat(names(small)).containsExactly("a");

    small
        .retention()
        .set(
            "Diary",
            new RetentionPolicy(
                null,
                "",
                0,
                5,
                null,
                List.of(),
                0,
                "",
                Set.of(RetentionPolicy.Option.DROP_UNCONFIRMED)));
    small.stop();
    SimulatedFleet.apply(fleet.hub, YAML);
    small.start();
    fleet.await(
        "only the operator's policy is left",
        () -> small.retention().policies().keySet().equals(Set.of("Diary")));
  }

  @Test
  void givenAHubThatJoinsLater_whenTheFirstHubFails_thenItConfirms() {
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 10s}");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    SimulatedMember hubB = fleet.joinHub("hub-b");
    fleet.await(
        "it has two keepers",
        () -> device.retention().policies().get(READING).keepers().size() == 2);
    fleet.hub.kill();
    create(device, "a");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    assertThat(names(hubB)).containsExactly("a");
  }

  @Test
  void givenTwoConfirmations_thenADeviceEvictsOnlyWhatBothHubsHave() {
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 10s, confirmations: 2}");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "a");
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.FAILING);
    assertThat(SimulatedFleet.find(fleet.hub, "pump").orElseThrow().report().descriptionError())
        .contains("retention of Reading", "confirmations");

    SimulatedMember hubB = fleet.joinHub("hub-b");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    hubB.kill();
    create(device, "b");
    fleet.run(Duration.ofMinutes(2));
    assertThat(names(device)).containsExactly("b");
  }

  @Test
  void givenHubsThatForget_whenTheConnectorReadsOneOfThem_thenAllMembersEvictWhatKafkaHas() {
    SimulatedFleet fleet =
        fleet(
            """
            - {collection: Reading, evictAfter: 10s}
            - {collection: Reading, role: hub, evictAfter: 10s, connector: lake, acceptLimits: true}
            """);
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "delivered");
    fleet.run(Duration.ofMinutes(1));
    assertThat(List.of(fleet.hub, hubB)).allMatch(hub -> names(hub).size() == 1);

    RetentionNodes.deliver(fleet.hub, READING);
    create(device, "later");
    fleet.await(
        "the hubs have evicted",
        () -> names(fleet.hub).equals(List.of("later")) && names(hubB).equals(List.of("later")));
    fleet.await("the device has evicted", () -> !names(device).contains("delivered"));
  }

  @Test
  void givenADeviceAtItsSizeLimit_thenTheHubShowsTheCause() {
    SimulatedFleet fleet = fleet("- {collection: Reading, maxSize: 1MB, connector: lake}");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    var random = new Random(1);
    for (int i = 0; i < 10; i++) {
      create(device, new BigInteger(400_000, random).toString(32));
    }
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.FAILING);
    assertThat(SimulatedFleet.find(fleet.hub, "pump").orElseThrow().report().problems())
        .singleElement()
        .asString()
        .contains("Reading", "size limit");
  }
}
