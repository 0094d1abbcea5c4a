package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.erasure.ErasureStatus.State;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.state.FleetStore;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erases documents in a simulated fleet. */
@Tag("slow")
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

  private static DocId createBob(SimulatedMember node) {
    return node.replica()
        .create("Customer", "{\"site\":\"north\",\"name\":\"Bob\"}", EncryptionChoice.NONE);
  }

  private static int count(SimulatedMember node) {
    return node.replica().state().get("Customer").size();
  }

  private String erase(SimulatedMember node) {
    return erase(node, ann);
  }

  /** Checks the nodes that both hubs name besides the hubs. */
  private void assertNamed(String order, String... names) {
    for (SimulatedMember viewer : List.of(hub, otherHub)) {
      assertThat(viewer.erasures().status(order).nodes())
          .extracting(ErasureStatus.Node::name)
          .filteredOn(name -> !name.equals("this node") && !name.startsWith("hub-"))
          .containsExactlyInAnyOrder(names);
    }
  }

  private String erase(SimulatedMember node, DocId docId) {
    return node.erasures()
        .order("Customer", List.of(docId.text()), Principal.NODE, false)
        .order()
        .id();
  }

  private void awaitComplete(SimulatedMember viewer, String order) {
    boolean isComplete =
        fleet.runUntil(() ->
            viewer.erasures().list("", 10).stream()
                .anyMatch(status -> status.order().id().equals(order) && status.isComplete()));
    assertThat(isComplete).as("%s", viewer.erasures().list("", 10)).isTrue();
  }

  @Test
  void givenAnOrderOfAHub_thenEveryMemberThatMayHaveHadItConfirmsAndBothHubsKnowIt() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));

    String order = erase(otherHub);

    awaitComplete(otherHub, order);
    awaitComplete(hub, order);
    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name)
        .containsExactlyInAnyOrder("this node", "hub-b", "north");
    assertThat(List.of(hub, otherHub, north, south)).allMatch(node -> count(node) == 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAHubThatLacksAnOrder_whenADeviceDeliversTheErasedKeyToIt_thenItReportsTheLoss(
      boolean isOrderFirst) {
    addBadges();
    List.of(otherHub, north).forEach(SimulatedMember::kill);
    DocId badge = createBadge(hub, "former");
    hub.erasures().order("Badge", List.of(badge.text()), Principal.NODE, false);
    SimulatedMember courier = fleet.join("courier", "", Map.of("site", "south"));
    fleet.await("it has the order", () -> !courier.erasures().list("", 1).isEmpty());
    List.of(hub, courier).forEach(SimulatedMember::kill);
    List.of(otherHub, north).forEach(SimulatedMember::start);
    createBadge(north, "new");
    fleet.await("it is delivered", () -> north.replication().account().isEmpty());

    (isOrderFirst ? courier : hub).start();
    fleet.await("it is erased", () -> otherHub.replica().state().get("Badge").isEmpty());

    assertThat(otherHub.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.ERASED, "Badge", 1, List.of(badge)));
  }

  @Test
  void givenAWriteThatAnErasureHasDiscarded_whenARestoreUndoesTheErasure_thenItIsNotLost() {
    List.of(otherHub, north).forEach(SimulatedMember::kill);
    SimulatedDisk.Copy backup = hub.disk().copy();
    erase(hub);
    fleet.await("it is erased", () -> count(hub) == 0);
    north.start();
    north.replica().update("Customer", ann, "{\"visits\":1}");
    for (int i = 0; i < 60_000 && north.replication().account().entries().isEmpty(); i++) {
      fleet.run(Duration.ofMillis(1));
    }
    assertThat(north.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.ERASED, "Customer", 1, List.of(ann)));
    assertThat(north.erasures().list("", 1)).as("the order has not arrived").isEmpty();

    hub.kill();
    hub.disk().restore(backup);
    hub.start();

    fleet.run(Duration.ofMinutes(2));
    assertThat(north.replication().account().entries()).isEmpty();
    assertThat(hub.replica().state().get("Customer"))
        .isEqualTo(north.replica().state().get("Customer"))
        .hasSize(1);
  }

  private void addBadges() {
    addBadges("");
  }

  private void addBadges(String flowSettings) {
    SimulatedFleet.apply(
        hub,
        YAML.replace("flows:", "  type Badge { no: String @key, holder: String }\nflows:")
            + "  - {collection: Badge, direction: up"
            + flowSettings
            + "}\n");
    fleet.run(Duration.ofSeconds(20));
  }

  private static DocId createBadge(SimulatedMember node, String holder) {
    return node.replica()
        .create("Badge", "{\"no\":\"7\",\"holder\":\"" + holder + "\"}", EncryptionChoice.NONE);
  }

  @Test
  void givenAThirdHubThatIsAway_whenAHubErasesWhatItHasReceived_thenNoHubReportsALoss() {
    SimulatedFleet.apply(hub, YAML.replace("- name: hub-b", "- name: hub-b\n  - name: hub-c"));
    SimulatedMember thirdHub = fleet.joinHub("hub-c");
    fleet.run(Duration.ofSeconds(20));
    List.of(hub, thirdHub).forEach(SimulatedMember::kill);
    north.replica().update("Customer", ann, "{\"visits\":1}");
    fleet.await("it is delivered", () -> north.replication().account().isEmpty());
    hub.start();
    fleet.run(Duration.ofMinutes(2));

    erase(hub);
    fleet.await("it is erased", () -> count(otherHub) == 0);

    assertThat(List.of(hub, otherHub))
        .allSatisfy(it -> assertThat(it.replication().account().entries()).isEmpty());
  }

  @Test
  void givenAnOfflineAuthor_whenItsHubErasesItsDocumentAndRestarts_thenNoLossIsReported() {
    otherHub.kill();
    DocId bob = createBob(north);
    fleet.await("it is delivered", () -> north.replication().account().isEmpty());
    north.kill();
    String order = erase(hub, bob);
    fleet.await(
        "the hub has removed its commits",
        () -> hub.erasures().status(order).nodes().get(0).state() == State.CONFIRMED);
    hub.kill();

    List.of(hub, north).forEach(SimulatedMember::start);
    fleet.await("the device has erased it", () -> count(north) == 1);
    fleet.run(Duration.ofSeconds(20));

    assertThat(north.replication().account().entries()).isEmpty();
  }

  @Test
  void givenADevice_thenItCannotOrderAnErasure() {
    assertThatThrownBy(() -> erase(north)).hasMessageContaining("only a hub");
    assertThat(count(north)).isOne();
  }

  @Test
  void givenAnOfflineAndARevokedDevice_thenTheStatusNamesBothUntilOneReturns() {
    fleet.join("stolen", "", Map.of("site", "north"));
    hub.fleet().revoke("stolen", false, Confirmation.REQUIRED_IF_KNOWN);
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
    fleet.await("it has the order", () -> !late.erasures().list("", 1).isEmpty());
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north");
    assertThatThrownBy(() -> createAnn(late)).hasMessageContaining("was erased");
  }

  @Test
  void givenDevicesOfAnotherSiteThatAreOfflineOrRevoked_thenTheOrderDoesNotWaitForThem() {
    fleet.join("south", "", Map.of("site", "south")).kill();
    fleet.join("west", "", Map.of("site", "west")).kill();
    hub.fleet().revoke("west", true, Confirmation.REQUIRED_IF_KNOWN);

    String order = erase(hub);

    awaitComplete(hub, order);
    awaitComplete(otherHub, order);
    assertNamed(order, "north");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAHistoryThatIsTooLongToTrace_thenAnotherSiteIsNamedOnlyIfTheDocumentWasThere(
      boolean wasThere) {
    fleet.join("south", "", Map.of("site", "south")).kill();
    if (wasThere) {
      hub.replica().update("Customer", ann, "{\"site\":\"south\"}");
      hub.replica().update("Customer", ann, "{\"site\":\"north\"}");
    }
    for (int i = 0; i < 510; i++) {
      hub.replica().update("Customer", ann, "{\"visits\":" + i + "}");
    }

    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, wasThere ? new String[] {"north", "south"} : new String[] {"north"});
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenADeviceThatHasCutTheHistory_thenANeighbourOfAnotherSiteIsNamedOnlyIfItMayHaveReadIt(
      boolean isSiteCut) {
    SimulatedFleet.apply(hub, YAML + "retention: [{collection: Customer, keepHistory: 1}]");
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    CompletableFuture<?> met = north.host().connect(south.addresses()).toCompletableFuture();
    fleet.await("the devices have met", met::isDone);
    for (int i = 0; i < 6; i++) {
      String site = isSiteCut ? ",\"site\":\"" + (i % 2 == 0 ? "west" : "north") + "\"" : "";
      north.replica().update("Customer", ann, "{\"visits\":" + i + site + "}");
    }
    fleet.await("it has cut", () -> north.retention().summaries().get(0).cutCommits() > 0);
    fleet.run(Duration.ofSeconds(20));

    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, isSiteCut ? new String[] {"north", "south"} : new String[] {"north"});
  }

  @Test
  void givenADeviceOfAnotherSiteThatHasTruncatedTheType_thenItIsNotNamed() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    south.retention().truncate("Customer", Principal.NODE, true);

    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north");
  }

  @Test
  void givenAReplacedDevice_thenOnlyItsOwnDocumentsWaitForItUntilItIsForgotten() {
    north.kill();
    hub.fleet().revoke("north", true, Confirmation.REQUIRED_IF_KNOWN);
    SimulatedMember next =
        fleet.start("next", SimulatedFleet.invite(hub, "north", "", Map.of("site", "north")));
    fleet.await("it has joined", () -> next.joined().isDone());
    DocId bob = createBob(next);
    fleet.await("both hubs have both", () -> count(hub) + count(otherHub) == 4);

    String ofBob = erase(hub, bob);
    String ofAnn = erase(hub);
    awaitComplete(hub, ofBob);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(ofBob, "north");
    assertNamed(ofAnn, "north", "north");
    assertThat(hub.erasures().status(ofAnn).isComplete()).isFalse();

    hub.erasures().forget(north.id().toString());

    assertThat(hub.erasures().status(ofAnn).isComplete()).isTrue();
    assertThat(hub.erasures().status(ofAnn).nodes())
        .extracting(ErasureStatus.Node::peerId, ErasureStatus.Node::state)
        .contains(tuple(north.id().toString(), State.FORGOTTEN));
  }

  @Test
  void givenEarlierValuesAndAnEarlierDescription_thenTheirMembersAreNamedEvenByALaterHub() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    hub.replica().update("Customer", ann, "{\"site\":\"south\"}");
    fleet.await("it has moved", () -> count(south) == 1);
    List.of(north, south).forEach(SimulatedMember::kill);
    hub.replica().update("Customer", ann, "{\"site\":\"nowhere\"}");
    SimulatedFleet.apply(
        hub,
        YAML.replace("site = ${label.site}", "name = ${label.site}")
            .replace("- name: hub-b", "- name: hub-b\n  - name: hub-c"));
    fleet.join("new", "", Map.of("site", "north")).kill();
    SimulatedMember laterHub = fleet.joinHub("hub-c");
    fleet.await("the later hub has it", () -> count(laterHub) == 1);
    fleet.run(Duration.ofSeconds(20));

    String order = erase(laterHub);

    assertThat(laterHub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name)
        .containsExactlyInAnyOrder("this node", "hub-a", "hub-b", "north", "south");
  }

  @Test
  void givenARevokedHub_thenItIsNamedUntilItIsForgotten() {
    fleet.join("west", "", Map.of("site", "west")).kill();
    hub.fleet().revoke("west", true, Confirmation.REQUIRED_IF_KNOWN);
    otherHub.kill();
    hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);

    String order = erase(hub);
    fleet.run(Duration.ofMinutes(2));

    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name, ErasureStatus.Node::state)
        .containsExactlyInAnyOrder(
            tuple("this node", State.CONFIRMED),
            tuple("north", State.CONFIRMED),
            tuple("hub-b", State.UNSUPPORTED));
    hub.erasures().forget(otherHub.id().toString());
    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }

  @Test
  void givenADeviceThatADeadHubHasSuppliedAndRevoked_whenThatHubIsRevokedLater_thenItIsNamed() {
    SimulatedMember stolen = fleet.join("stolen", "", Map.of("site", "north"));
    fleet.run(Duration.ofSeconds(20));
    hub.kill();
    DocId bob = createBob(north);
    fleet.await("it has both", () -> count(stolen) == 2);
    stolen.kill();
    otherHub.fleet().revoke("stolen", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofSeconds(20));
    otherHub.kill();
    hub.start();
    fleet.await("the device has delivered the document", () -> count(hub) == 2);
    String order = erase(hub, bob);

    hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);

    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("stolen");
  }

  @Test
  void givenADeviceThatADeadHubMayHaveSupplied_whenARestoreLosesThatHubsRevocation_thenItIsNamed() {
    SimulatedMember stolen = fleet.join("stolen", "", Map.of("site", "north"));
    fleet.run(Duration.ofSeconds(20));
    stolen.kill();
    hub.fleet().revoke("stolen", true, Confirmation.REQUIRED_IF_KNOWN);
    List.of(hub, otherHub).forEach(SimulatedMember::kill);
    hub.start();
    DocId bob = createBob(north); // hub-b may have passed it on before it knew of the revocation
    fleet.await("the device has delivered the document", () -> count(hub) == 2);
    north.kill();
    hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);
    var loss = new FleetStore.Change(FleetStore.Table.REVOCATION, otherHub.id().bytes(), null);
    new FleetStore(hub.replica().database()).write(List.of(loss));
    hub.kill();
    hub.start();

    String order = erase(hub, bob);

    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("stolen");
  }

  @Test
  void givenANeighbourThatGotAVersionWhichNoHubHasSeen_thenTheReceiptOfItsSourceNamesIt() {
    String order = eraseAfterOnlyANeighbourHasGotAVersion();

    assertNamed(order, "north", "south");
    assertThat(hub.erasures().status(order).isComplete()).isFalse();
  }

  private String eraseAfterOnlyANeighbourHasGotAVersion() {
    SimulatedFleet.apply(
        hub, YAML.replace("site = ${label.site}", "site = ${label.site} or name = ${label.site}"));
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    fleet.run(Duration.ofSeconds(20));
    List.of(hub, otherHub).forEach(SimulatedMember::kill);
    CompletableFuture<?> met = north.host().connect(south.addresses()).toCompletableFuture();
    fleet.await("the devices have met", met::isDone);
    north.replica().update("Customer", ann, "{\"name\":\"south\"}");
    fleet.run(Duration.ofSeconds(5));
    List.of(north, south).forEach(SimulatedMember::kill);
    List.of(hub, otherHub).forEach(SimulatedMember::start);

    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));
    assertNamed(order, "north");
    north.start();
    fleet.run(Duration.ofMinutes(2));
    return order;
  }

  @Test
  void givenOfflineNeighbours_whenTheyShareANewDocumentAfterTheirFlowHasEnded_thenBothAreNamed() {
    SimulatedMember neighbour = fleet.join("neighbour", "", Map.of("site", "north"));
    fleet.run(Duration.ofSeconds(20));
    List.of(north, neighbour).forEach(SimulatedMember::kill);
    SimulatedFleet.apply(hub, YAML.replace("direction: both", "direction: up"));
    fleet.run(Duration.ofSeconds(20));
    DocId bob = shareBobWhileTheHubsAreDown(neighbour);

    String order = erase(hub, bob);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north", "neighbour");
  }

  /** Starts two stopped devices, of which only the first delivers the document afterwards. */
  private DocId shareBobWhileTheHubsAreDown(SimulatedMember neighbour) {
    List.of(hub, otherHub).forEach(SimulatedMember::kill);
    List.of(north, neighbour).forEach(SimulatedMember::start);
    CompletableFuture<?> met = north.host().connect(neighbour.addresses()).toCompletableFuture();
    fleet.await("the devices have met", met::isDone);
    DocId bob = createBob(north);
    neighbour.replication().sync("Customer", List.of(bob.text()), Duration.ofSeconds(5));
    fleet.await("the neighbour has both", () -> count(neighbour) == 2);
    neighbour.kill();
    List.of(hub, otherHub).forEach(SimulatedMember::start);
    fleet.await("both hubs have both", () -> count(hub) + count(otherHub) == 4);
    return bob;
  }

  @Test
  void givenAnOfflineDeviceThatHasSuppliedARevokedNeighbour_whenItIsRevokedToo_thenBothAreNamed() {
    SimulatedMember neighbour = fleet.join("neighbour", "", Map.of("site", "north"));
    SimulatedMember stranger = fleet.join("stranger", "", Map.of("site", "north"));
    fleet.run(Duration.ofSeconds(20));
    stranger.kill();
    fleet.run(Duration.ofSeconds(20));
    List.of(north, neighbour).forEach(SimulatedMember::kill);
    List.of("neighbour", "stranger")
        .forEach(name -> hub.fleet().revoke(name, true, Confirmation.REQUIRED_IF_KNOWN));
    fleet.run(Duration.ofSeconds(20));
    DocId bob = shareBobWhileTheHubsAreDown(neighbour);
    fleet.run(Duration.ofSeconds(20));
    north.kill();

    String order = erase(hub, bob);
    hub.fleet().revoke("north", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north", "neighbour");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAKeyThatOnlyARevokedHubHas_whenAHubOrALaterDeviceCreatesIt_thenThatHubIsNamed(
      boolean isAtHub) {
    addBadges();
    List.of(hub, north).forEach(SimulatedMember::kill);
    DocId badge = createBadge(otherHub, "Ann");
    otherHub.kill();
    hub.start();
    hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);
    createBadge(isAtHub ? hub : fleet.join("late", "", Map.of("site", "north")), "Ann");
    fleet.await("the hub has it", () -> hub.replica().state().get("Badge").size() == 1);

    assertThat(hub.erasures().order("Badge", List.of(badge.text()), Principal.NODE, false).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("hub-b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAKeyThatAnOfflineDeviceHasCreated_whenItIsRevokedBeforeOrAfterTheOrder_thenItIsNamed(
      boolean isOrderFirst) {
    addBadges();
    List.of(hub, otherHub).forEach(SimulatedMember::kill);
    DocId badge = createBadge(north, "Ann");
    north.kill();
    List.of(hub, otherHub).forEach(SimulatedMember::start);
    if (!isOrderFirst) {
      hub.fleet().revoke("north", true, Confirmation.REQUIRED_IF_KNOWN);
    }
    createBadge(hub, "Bob");
    String order = eraseBadge(badge);
    hub.fleet().revoke("north", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north");
  }

  @Test
  void givenRevokedDevicesThatHaveNotReceivedAKey_thenOnlyThoseThatMayHaveCreatedItAreNamed() {
    addBadges(", filter: 'holder = ${label.site}'");
    createBadge(fleet.join("withholding", "", Map.of("site", "west")), "east");
    fleet.join("offline", "", Map.of("site", "south")).kill();
    fleet.run(Duration.ofMinutes(1));
    SimulatedMember retired = fleet.join("retired", "", Map.of("site", "south"));
    fleet.awaitState(hub, "retired", MemberStatus.State.OK);
    for (String name : List.of("retired", "withholding", "offline", "north")) {
      hub.fleet().revoke(name, true, Confirmation.GIVEN);
    }
    retired.kill();
    fleet.run(Duration.ofSeconds(20));

    assertNamed(eraseBadge(createBadge(hub, "south")), "withholding", "offline");
  }

  private String eraseBadge(DocId badge) {
    ErasureStatus status =
        hub.erasures().order("Badge", List.of(badge.text()), Principal.NODE, false);
    fleet.run(Duration.ofSeconds(20));
    return status.order().id();
  }

  @Test
  void givenATruncation_whenADocumentIsCreatedAgain_thenItsEarlierHolderIsNamed() {
    north.kill();
    hub.fleet().revoke("north", true, Confirmation.REQUIRED_IF_KNOWN);
    otherHub.kill();
    hub.retention().truncate("Customer", Principal.NODE, true);
    assertThat(createAnn(hub)).isEqualTo(ann);

    assertThat(hub.erasures().status(erase(hub)).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("north");
  }

  @Test
  void givenADrop_whenADocumentIsCreatedAgain_thenItsEarlierHolderIsNamed() {
    north.kill();
    hub.fleet().revoke("north", true, Confirmation.REQUIRED_IF_KNOWN);
    otherHub.kill();
    fleet.run(Duration.ofSeconds(20));
    RemovalAtHubTest.drop(hub, "Customer");
    hub.stop();
    hub.start();
    fleet.run(Duration.ofSeconds(20));
    assertThat(createAnn(hub)).isEqualTo(ann);

    assertThat(hub.erasures().status(erase(hub)).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("north");
  }

  @Test
  void givenARestoredHubThatGetsItsRevocationBack_thenTheRevokedDeviceIsStillNamed() {
    SimulatedMember stolen = fleet.join("stolen", "", Map.of("site", "north"));
    fleet.run(Duration.ofSeconds(20));
    otherHub.kill();
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId bob = createBob(north);
    fleet.await("it has both", () -> count(stolen) == 2);
    stolen.kill();
    hub.fleet().revoke("stolen", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofSeconds(20));
    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    fleet.await("the document is back", () -> count(hub) == 2);
    fleet.awaitState(hub, "stolen", MemberStatus.State.REVOKED);

    assertThat(hub.erasures().status(erase(hub, bob)).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("stolen");
  }

  @Test
  void givenAHubThatIsRestoredAfterItsOrder_whenADeviceReturnsIt_thenTheRevokedDeviceIsNamed() {
    List.of(otherHub, north).forEach(SimulatedMember::kill);
    SimulatedMember stolen = fleet.join("stolen", "", Map.of("site", "south"));
    fleet.run(Duration.ofSeconds(20));
    SimulatedDisk.Copy copy = hub.disk().copy();
    hub.replica().update("Customer", ann, "{\"site\":\"south\"}");
    fleet.await("it has moved", () -> count(stolen) == 1);
    stolen.kill();
    hub.fleet().revoke("stolen", true, Confirmation.REQUIRED_IF_KNOWN);
    String order = erase(hub);
    north.start();
    fleet.await("the device has obeyed", () -> count(north) == 0);

    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    fleet.await("the order is back", () -> count(hub) == 0);

    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::name)
        .contains("stolen");
  }

  @Test
  void givenARestoredHubThatHasForgottenLabels_thenItNamesTheDevicesThatHaveNotReportedSince() {
    otherHub.kill();
    hub.fleet().revoke("hub-b", true, Confirmation.GIVEN);
    fleet.join("south", "", Map.of("site", "south"));
    SimulatedMember west = fleet.join("west", "", Map.of("site", "west"));
    fleet.run(Duration.ofSeconds(20));
    hub.replica().database().sync();
    SimulatedDisk.Copy copy = hub.disk().copy();
    hub.fleet()
        .change(
            new MemberChange("west", "", Map.of("site", "north"), Set.of()), Confirmation.GIVEN);
    fleet.await("it has the document", () -> count(west) == 1);
    List.of(west, hub).forEach(SimulatedMember::kill);
    hub.disk().restore(copy);
    hub.start();
    ConflictRetry.OWN.commit(
        hub.replica().database(), it -> new PeerRecords(it.local()).setRestored(true));
    hub.kill();
    hub.start();
    fleet.run(Duration.ofMinutes(2));

    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));

    List<ErasureStatus.Node> nodes = hub.erasures().status(order).nodes();
    assertThat(nodes)
        .extracting(ErasureStatus.Node::name)
        .containsExactlyInAnyOrder("this node", "hub-b", "north", "west");
    assertThat(nodes.get(0).detail()).contains("has joined after the backup");
  }

  @Test
  void givenARestoredDeviceThatHasForgottenANeighbour_thenItsEarlierReceiptStillNamesIt() {
    SimulatedDisk.Copy copy = north.disk().copy();
    String order = eraseAfterOnlyANeighbourHasGotAVersion();

    north.kill();
    north.disk().restore(copy);
    north.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(count(north)).isZero();
    assertNamed(order, "north", "south");
  }

  @Test
  void givenAnErasedDocument_whenItIsErasedAgain_thenTheOrderNamesTheSameNodes() {
    fleet.join("stolen", "", Map.of("site", "north")).kill();
    fleet.join("south", "", Map.of("site", "south")).kill();
    List.of("stolen", "south")
        .forEach(name -> hub.fleet().revoke(name, true, Confirmation.REQUIRED_IF_KNOWN));
    erase(hub);
    fleet.run(Duration.ofSeconds(20));

    String again = erase(otherHub);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(again, "north", "stolen");
  }

  @Test
  void givenADeviceThatHadTheDocumentUnderEarlierLabels_thenTheOrderWaitsForIt() {
    hub.fleet()
        .change(
            new MemberChange("north", "", Map.of("site", "south"), Set.of()),
            Confirmation.REQUIRED_IF_KNOWN);
    SimulatedMember west = fleet.join("west", "", Map.of("site", "west"));
    hub.fleet()
        .change(
            new MemberChange("west", "", Map.of("site", "north"), Set.of()),
            Confirmation.REQUIRED_IF_KNOWN);
    fleet.await("it has the document", () -> count(west) == 1);
    hub.fleet()
        .change(
            new MemberChange("west", "", Map.of("site", "east"), Set.of()),
            Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofSeconds(20));
    west.kill();

    String order = erase(otherHub);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north", "west");
    assertThat(otherHub.erasures().status(order).isComplete()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAnOrderThatOnlyADeviceHasFromADeadHub_thenTheOtherHubObeysIfItKeepsThatHubsCommits(
      boolean keepsCommits) {
    fleet.run(Duration.ofSeconds(20));
    hub.kill();
    erase(otherHub);
    fleet.await("the device has obeyed", () -> count(north) == 0);
    List.of(otherHub, north).forEach(SimulatedMember::kill);
    hub.start();
    hub.fleet().revoke("hub-b", keepsCommits, Confirmation.REQUIRED_IF_KNOWN);

    north.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(count(hub)).isEqualTo(keepsCommits ? 0 : 1);
    assertThat(hub.replication().warnings())
        .filteredOn(it -> it.cause().equals("erasure_rejected"))
        .hasSize(keepsCommits ? 0 : 1);
    var ofDevice = new FleetCheck.Request(List.of("north"), Map.of(), List.of(), false, 20);
    var check = hub.fleet().check(ofDevice).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result())
        .isEqualTo(keepsCommits ? FleetCheck.Result.EQUAL : FleetCheck.Result.DIFFERENT);

    erase(hub);
    fleet.run(Duration.ofSeconds(30));
    assertThat(hub.replication().warnings()).isEmpty();
  }

  @Test
  void givenAListedPeer_thenItsStateIsUnknownAndItIsStillNamedAfterItsRemoval() {
    SimulatedMember plain = fleet.node("plain");
    plain.leaveFleet();
    plain.start();
    SimulatedFleet.apply(
        hub,
        YAML
            + "peers: [{id: %s, name: plain, role: device, labels: {site: north}}]"
                .formatted(plain.id()));
    CompletableFuture<?> met = plain.host().connect(hub.addresses()).toCompletableFuture();
    fleet.await("it has connected", met::isDone);
    fleet.run(Duration.ofSeconds(20));
    assertThat(SimulatedFleet.find(hub, "plain").orElseThrow().state())
        .isEqualTo(MemberStatus.State.UNKNOWN);

    SimulatedFleet.apply(hub, YAML);
    fleet.run(Duration.ofSeconds(20));
    String order = erase(hub);
    fleet.run(Duration.ofSeconds(20));

    assertNamed(order, "north", "plain");
    hub.erasures().forget(plain.id().toString());
    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }
}
