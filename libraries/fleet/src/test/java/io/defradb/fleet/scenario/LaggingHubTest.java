package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One hub of a simulated fleet lacks a commit, a description or a report that the other hub has.
 */
@Tag("slow")
class LaggingHubTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Reading { site: String serial: Int }
      flows:
        - collection: Reading
          direction: both
          filter: site = ${label.site}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hubB = fleet.joinHub("hub-b");

  private static DocId create(SimulatedMember node, String json) {
    return node.replica().create("Reading", json.replace('\'', '"'), EncryptionChoice.NONE);
  }

  private static List<String> shown(SimulatedMember node, String field) {
    return node.replica().state().get("Reading").stream()
        .map(reading -> reading.path(field).asText())
        .toList();
  }

  @Test
  void givenACommitThatArrivesBeforeItsField_whenTheHubHasTheDescription_thenItShowsTheValue() {
    fleet.network.part("hub-a", "hub-b");
    create(hubB, "{'site':'north','serial':1}");
    DocId duplicate = create(hubB, "{'site':'south','serial':1}");
    SimulatedFleet.apply(
        fleet.hub, YAML.replace("serial: Int", "serial: Int @index(unique: true) unit: String"));
    create(fleet.hub, "{'serial':2,'unit':'bar'}");
    fleet.network.join("hub-a", "hub-b");
    fleet.await("the commit has arrived", () -> shown(hubB, "serial").contains("2"));
    assertThat(shown(hubB, "unit")).containsOnly("");

    hubB.replica().delete("Reading", duplicate);

    fleet.await("the hub shows the value", () -> shown(hubB, "unit").contains("bar"));
  }

  @Test
  void givenADocumentFromALaggingHub_whenTheDeviceSwitchesBack_thenItLearnsThatItHasLeft() {
    SimulatedMember device = fleet.join("pump", "", Map.of("site", "north"));
    fleet.run(Duration.ofMinutes(5));
    boolean prefersA = SimulatedFleet.find(device, "pump").orElseThrow().hub().equals("hub-a");
    SimulatedMember preferred = prefersA ? fleet.hub : hubB;
    SimulatedMember lagging = prefersA ? hubB : fleet.hub;
    device.stop();
    DocId docId = create(preferred, "{'site':'north'}");
    fleet.await("both hubs have it", () -> !shown(lagging, "site").isEmpty());
    fleet.network.part("hub-a", "hub-b");
    preferred.replica().update("Reading", docId, "{\"site\":\"south\"}");
    fleet.network.part("pump", lagging.name());
    device.start();
    fleet.run(Duration.ofSeconds(20));
    fleet.network.join("pump", lagging.name());
    preferred.stop();
    fleet.await("it has the old version", () -> shown(device, "site").equals(List.of("north")));

    lagging.stop();
    preferred.start();

    fleet
        .network
        .schedule()
        .runUntil(() -> device.host().isConnected(preferred.id()), Duration.ofMinutes(5));
    fleet.run(Duration.ofSeconds(3)); // less than the time until the device checks itself

    assertThat(shown(device, "site")).containsExactly("south");
  }

  @Test
  void givenADeviceAtItsSecondHub_whenItAlsoConnectsToThePreferredHub_thenTheSecondIsShown() {
    SimulatedMember device = fleet.join("pump", "", Map.of("site", "north"));
    fleet.run(Duration.ofMinutes(2)); // until the device has its preferred hub
    SimulatedMember preferred = shownHub(device).equals("hub-a") ? fleet.hub : hubB;
    String second = preferred == hubB ? "hub-a" : "hub-b";
    fleet.network.part("pump", preferred.name());
    fleet.network.cut("pump", preferred.name());
    fleet.await("it has switched", () -> shownHub(device).equals(second));
    fleet.run(Duration.ofSeconds(3));
    fleet.network.join("pump", preferred.name());

    var unused = device.host().connect(preferred.addresses());
    fleet.run(Duration.ofSeconds(8));

    assertThat(device.host().isConnected(preferred.id())).isTrue();
    assertThat(List.of(fleet.hub, hubB, device)).map(LaggingHubTest::shownHub).containsOnly(second);
  }

  private static String shownHub(SimulatedMember viewer) {
    return SimulatedFleet.find(viewer, "pump").orElseThrow().hub();
  }

  @Test
  void givenADeviceThatReachesOneHub_whenItWithholdsAWrite_thenTheOtherHubShowsThat() {
    fleet.network.part("pump", "hub-b");
    SimulatedMember device = fleet.join("pump", "", Map.of("site", "north"));

    DocId docId = create(device, "{'site':'south'}");

    fleet.awaitState(hubB, "pump", MemberStatus.State.FAILING);
    assertThat(SimulatedFleet.find(hubB, "pump").orElseThrow().report().account().entries())
        .singleElement()
        .satisfies(entry -> assertThat(entry.samples()).containsExactly(docId.text()));
  }
}
