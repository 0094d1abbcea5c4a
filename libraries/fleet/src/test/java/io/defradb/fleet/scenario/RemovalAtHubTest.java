package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.READING;
import static io.defradb.replication.testing.RetentionNodes.create;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The status of a device after a hub has truncated, dropped or deleted what it had delivered. */
@Tag("slow")
class RemovalAtHubTest {
  private static final String TWO_HUBS =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Reading { name: String }
      flows:
        - {collection: Reading, direction: up}
      """;
  private static final String RULE = "retention: [{collection: Reading, evictAfter: 5s}]";
  private static final String ONE_HUB = TWO_HUBS.replace(", {name: hub-b}", "") + RULE;

  /** The periodic check that follows a connection ends within this time. */
  private static final Duration SETTLING = Duration.ofSeconds(70);

  private static final Duration PROMPTLY = Duration.ofSeconds(10);

  private static void evict(SimulatedFleet fleet, SimulatedMember device, String name) {
    create(device, name);
    fleet.await("it has evicted", () -> readings(device).isEmpty());
    fleet.run(SETTLING);
  }

  private static void truncate(SimulatedMember hub) {
    hub.retention().truncate(READING, Principal.NODE, true);
  }

  static void drop(SimulatedMember hub, String name) {
    String id =
        hub.replica().database().read(it -> it.catalog().requireByName(name)).collectionId();
    ConflictRetry.OWN.commit(
        hub.replica().database(),
        it -> new CollectionEditor().remove(it, Principal.NODE, List.of(name), true));
    hub.replication().forget(Set.of(id));
  }

  private static List<String> entries(SimulatedMember device) {
    return device.replication().account().entries().stream()
        .map(entry -> entry.reason() + " " + entry.count())
        .toList();
  }

  private static boolean shows(SimulatedMember node, DocId docId) {
    return node.replica()
        .database()
        .read(it ->
            it.documents(Principal.NODE)
                .get(it.catalog().requireByName(READING), docId, false)
                .isPresent());
  }

  private static MemberStatus status(SimulatedFleet fleet, String name) {
    return SimulatedFleet.find(fleet.hub, name).orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"truncate", "drop", "drop and add"})
  void givenEvictedDocuments_whenTheHubRemovesThemTwice_thenEachLossIsShownAtOnce(String way) {
    var fleet = new SimulatedFleet(1, ONE_HUB, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    for (int lost = 1; lost <= 2; lost++) {
      evict(fleet, device, "reading " + lost);

      if (way.equals("truncate")) {
        truncate(fleet.hub);
      } else {
        drop(fleet.hub, READING);
      }
      if (way.equals("drop and add")) {
        SimulatedFleet.apply(fleet.hub, ONE_HUB);
      }
      fleet.run(PROMPTLY);

      assertThat(entries(device)).containsExactly("keeper_lost " + lost);
      assertThat(status(fleet, "pump").state()).isEqualTo(State.FAILING);
      SimulatedFleet.apply(fleet.hub, ONE_HUB);
    }
  }

  @Test
  void givenAStoppedDevice_whenTheHubTruncates_thenTheLossIsShownBeforeTheNextCheck() {
    var fleet = new SimulatedFleet(1, ONE_HUB, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    evict(fleet, device, "a");
    device.stop();

    truncate(fleet.hub);
    device.start();
    fleet.run(Duration.ofSeconds(5));

    assertThat(entries(device)).containsExactly("keeper_lost 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAFlowInBothDirections_whenOneSideTruncates_thenTheDocumentsReturnBeforeTheyAreOverdue(
      boolean isHub) {
    var fleet =
        new SimulatedFleet(1, TWO_HUBS.replace("up}", "both, filter: 'name != \"z\"'}"), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "a");
    fleet.run(SETTLING);
    SimulatedMember truncated = isHub ? fleet.hub : device;

    truncate(truncated);
    assertThat(readings(truncated)).isEmpty();
    fleet.run(MemberAccount.OVERDUE);

    assertThat(readings(truncated)).hasSize(1);
  }

  @Test
  void givenOneHub_whenAnOfflineDeviceLacksADocumentOfItsFlow_thenATruncationNeedsForce() {
    String down = TWO_HUBS.replace("up}", "down, filter: 'name != \"z\"'}");
    var fleet = new SimulatedFleet(1, down.replace(", {name: hub-b}", ""), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(fleet.hub, "a");
    fleet.run(SETTLING);
    device.stop();
    fleet.run(PROMPTLY);

    create(fleet.hub, "z");
    assertThat(fleet.hub.retention().truncate(READING, Principal.NODE, false)).isEqualTo(2);

    create(fleet.hub, "b");
    assertThatThrownBy(() -> fleet.hub.retention().truncate(READING, Principal.NODE, false))
        .hasMessageContaining("the device pump is offline");
  }

  @Test
  void givenTwoHubs_whenOneAfterTheOtherTruncates_thenOnlyTheSecondCausesALoss() {
    var fleet = new SimulatedFleet(1, TWO_HUBS + RULE, true);
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    evict(fleet, device, "a");

    truncate(fleet.hub);
    fleet.run(PROMPTLY);
    assertThat(entries(device)).isEmpty();

    truncate(hubB);
    truncate(fleet.hub);
    fleet.run(PROMPTLY);
    assertThat(entries(device)).containsExactly("keeper_lost 1");
  }

  @Test
  void givenAWriteAtOneHub_whenADeletionOfTheOtherWins_thenItIsANoteAndTheNextWriteIsLost() {
    var fleet = new SimulatedFleet(1, TWO_HUBS, true);
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());

    DocId docId = writeDuringDeletion(fleet, hubB, device);

    assertThat(entries(device)).isEmpty();
    assertThat(status(fleet, "pump").state()).isEqualTo(State.OK);
    assertThat(status(fleet, "hub-a").report().notes()).anyMatch(it -> it.contains("deleted"));
    assertThat(shows(device, docId)).isTrue();
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL);
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).isEqualTo(FleetCheck.Result.EQUAL);

    device.replica().update(READING, docId, "{\"name\":\"c\"}");
    fleet.run(PROMPTLY);
    assertThat(entries(device)).containsExactly("deleted_document 1");
  }

  @Test
  void givenAWriteAtOneHub_whenADeletionOfTheOtherFlowsDown_thenTheWriteIsLost() {
    var fleet = new SimulatedFleet(1, TWO_HUBS.replace("direction: up", "direction: both"), true);
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());

    DocId docId = writeDuringDeletion(fleet, hubB, device);

    assertThat(shows(device, docId)).isFalse();
    assertThat(entries(device)).containsExactly("deleted_document 1");
  }

  /** Lets a write reach hub-b before a concurrent deletion from hub-a, and returns its document. */
  private static DocId writeDuringDeletion(
      SimulatedFleet fleet, SimulatedMember hubB, SimulatedMember device) {
    DocId docId = create(device, "a");
    fleet.run(SETTLING);
    hubB.stop();
    device.stop();
    fleet.hub.replica().delete(READING, docId);
    fleet.hub.stop();
    hubB.start();
    device.start();
    device.replica().update(READING, docId, "{\"name\":\"b\"}");
    fleet.await("hub-b has the write", () -> readings(hubB).equals(readings(device)));
    fleet.hub.start();
    fleet.await("the deletion has won", () -> !shows(hubB, docId));
    fleet.run(SETTLING);
    return docId;
  }
}
