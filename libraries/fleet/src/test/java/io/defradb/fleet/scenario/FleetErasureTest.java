package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.erasure.ErasureStatus.State;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Erases documents in a simulated fleet. */
class FleetErasureTest {
  private static final String YAML =
      """
      name: shops
      hubs:
        - name: hub-a
        - name: hub-b
      schema: |
        type Customer { site: String, name: String, visits: Int }
      flows:
        - collection: Customer
          direction: both
          filter: site = ${label.site}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember otherHub = fleet.joinHub("hub-b");
  private final SimulatedMember north = fleet.join("north", "", Map.of("site", "north"));
  private final DocId ann = createAnn(north);

  FleetErasureTest() {
    fleet.await("both hubs have the customer", () -> count(hub) + count(otherHub) == 2);
  }

  private static DocId createAnn(SimulatedMember node) {
    return node.replica()
        .create("Customer", "{\"site\":\"north\",\"name\":\"Ann\"}", EncryptionChoice.NONE);
  }

  private static int count(SimulatedMember node) {
    return node.replica().state().get("Customer").size();
  }

  private String erase(SimulatedMember node) {
    return node.erasures()
        .order("Customer", List.of(ann.text()), Principal.NODE, false)
        .order()
        .id();
  }

  private void awaitComplete(SimulatedMember viewer, String order) {
    boolean isComplete =
        fleet.runUntil(
            () ->
                viewer.erasures().list("", 10).stream()
                    .anyMatch(status -> status.order().id().equals(order) && status.isComplete()));
    assertThat(isComplete).as("%s", viewer.erasures().list("", 10)).isTrue();
  }

  @Test
  void givenAnOrderOfAHub_thenEveryMemberConfirmsAndBothHubsKnowIt() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));

    String order = erase(otherHub);

    awaitComplete(otherHub, order);
    awaitComplete(hub, order);
    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name)
        .containsExactlyInAnyOrder("this node", "hub-b", "north", "south");
    assertThat(List.of(hub, otherHub, north, south)).allMatch(node -> count(node) == 0);
  }

  @Test
  void givenADevice_thenItCannotOrderAnErasure() {
    assertThatThrownBy(() -> erase(north)).hasMessageContaining("only a hub");
    assertThat(count(north)).isOne();
  }

  @Test
  void givenAnOfflineAndARevokedDevice_thenTheStatusNamesBothUntilOneReturns() {
    fleet.join("stolen", "", Map.of("site", "north"));
    hub.fleet().revoke("stolen", false);
    north.replica().update("Customer", ann, "{\"visits\":1}");
    north.kill();
    fleet.run(Duration.ofMinutes(3));

    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));
    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name, ErasureStatus.Node::state)
        .containsExactlyInAnyOrder(
            tuple("this node", State.CONFIRMED),
            tuple("hub-b", State.CONFIRMED),
            tuple("north", State.OFFLINE),
            tuple("stolen", State.UNSUPPORTED));

    hub.kill();
    north.start();
    fleet.await("the other hub has passed the order on", () -> count(north) == 0);
    hub.start();
    fleet.await(
        "the receipt has reached the first hub",
        () ->
            hub.erasures().status(order).nodes().stream()
                .anyMatch(node -> node.name().equals("north") && node.state() == State.CONFIRMED));
    assertThat(count(hub) + count(otherHub)).isZero();
  }

  @Test
  void givenADeviceThatJoinsLater_thenItCannotCreateTheDocumentAgain() {
    String order = erase(hub);
    awaitComplete(hub, order);

    SimulatedMember late = fleet.join("late", "", Map.of("site", "north"));
    awaitComplete(hub, order);

    assertThatThrownBy(() -> createAnn(late)).hasMessageContaining("was erased");
  }
}
