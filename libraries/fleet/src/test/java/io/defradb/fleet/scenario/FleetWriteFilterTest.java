package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.testing.PeerWay;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hubs and neighbours accept the writes of a member only within the filters of its flows. */
@Tag("slow")
class FleetWriteFilterTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Note { site: String text: String }
        type Pump @key(fields: ["id"]) { id: String site: String runs: Int @crdt(type: pncounter) }
        type Row { id: String site: String }
        type Alarm { site: String level: Int @crdt(type: pncounter) }
      flows:
        - {collection: Note, direction: both, filter: "site = ${label.site}"}
        - {collection: Pump, direction: both, filter: "site != south"}
        - {collection: Row, direction: both, filter: "site != south"}
        - {collection: Alarm, direction: up, filter: "site = ${label.site} and level > 0"}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember north = join("north");

  private SimulatedMember join(String name) {
    SimulatedMember node = fleet.join(name, "", Map.of("site", "north"));
    settle();
    return node;
  }

  private void settle() {
    fleet.run(Duration.ofSeconds(10));
  }

  private static DocId create(SimulatedMember node, String type, String json) {
    return node.replica().create(type, json.replace('\'', '"'), EncryptionChoice.NONE);
  }

  private static void update(SimulatedMember node, String type, DocId docId, String json) {
    node.replica().update(type, docId, json.replace('\'', '"'));
  }

  private static List<Cid> heads(SimulatedMember node, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction.commits().compositeHeads(docId).orElse(List.of());
    }
  }

  /** Gives a node a note without any check. */
  private static void copy(SimulatedMember from, SimulatedMember to, DocId docId) {
    heads(from, docId)
        .forEach(head -> to.replica().merge("Note", head, from.replica().below(head)));
  }

  private void ignoreOwnFlows(SimulatedMember node) {
    node.stop();
    node.ignoreOwnRights();
    node.start();
    settle();
  }

  private void pushByHand(SimulatedMember from, SimulatedMember to, String type, DocId docId) {
    var unused = from.host().connect(to.addresses());
    settle();
    heads(from, docId).forEach(head -> from.repeat(from.pushLog(head, type), to.id()));
    settle();
  }

  private void offline(Runnable writes) {
    fleet.network.part("hub-a", "north");
    fleet.network.cut("hub-a", "north");
    writes.run();
    fleet.network.join("hub-a", "north");
  }

  private MemberReport report(String name) {
    return SimulatedFleet.find(hub, name).orElseThrow().report();
  }

  private void awaitAccepted(DocId docId) {
    fleet.await(
        "equal heads", () -> Set.copyOf(heads(hub, docId)).equals(Set.copyOf(heads(north, docId))));
    assertThat(report("hub-a").rejectedCommits()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void givenANewNoteOfAnotherSite_whenItComesInAnyWay_thenHubAndNeighbourRejectIt(PeerWay way) {
    SimulatedMember neighbour = join("neighbour");
    ignoreOwnFlows(north);
    List.of(hub, neighbour).forEach(way::prepare);
    var unused = north.host().connect(neighbour.addresses());
    settle();
    DocId docId =
        north
            .replica()
            .create(
                "Note",
                "{\"site\":\"south\"}",
                new EncryptionChoice(way == PeerWay.KEY_EXCHANGE, Set.of()));

    List.of(hub, neighbour).forEach(node -> way.deliver(north, node, docId));
    fleet.run(Duration.ofMinutes(3));

    assertThat(heads(hub, docId)).isEmpty();
    assertThat(heads(neighbour, docId)).isEmpty();
    assertThat(report("neighbour").rejectedCommits()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "south, change",
    "south, delete",
    "south, move",
    "north, change",
    "north, delete",
    "north, move"
  })
  void givenANoteThatTheHubHasPutInTheSouth_whenADeviceWritesIt_thenTheHubRejectsAndNamesIt(
      String firstSite, String write) {
    ignoreOwnFlows(north);
    DocId docId = create(hub, "Note", "{'site':'" + firstSite + "'}");
    update(hub, "Note", docId, "{'site':'south'}");
    List<Cid> before = heads(hub, docId);
    copy(hub, north, docId);

    switch (write) {
      case "change" -> update(north, "Note", docId, "{'text':'x'}");
      case "move" -> update(north, "Note", docId, "{'site':'north'}");
      default -> north.replica().delete("Note", docId);
    }
    pushByHand(north, hub, "Note", docId);

    assertThat(heads(hub, docId)).isEqualTo(before);
    assertThat(report("hub-a").notes())
        .singleElement()
        .asString()
        .contains("from north", docId.text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"}", ",'runs':1}"})
  void givenAFilterThatMatchesNull_whenAKeyIsCreatedOutsideIt_thenItIsNotSent(String end) {
    DocId own = create(north, "Pump", "{'id':'own','site':'south'" + end);
    DocId hidden = create(hub, "Pump", "{'id':'hidden','site':'south'" + end);
    awaitAccepted(create(north, "Pump", "{'id':'bare'}"));
    var unused = north.replication().sync("Pump", List.of(hidden.text()), Duration.ofSeconds(5));
    settle();

    assertThat(north.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.OUTSIDE_FILTER, "Pump", 1, List.of(own)));
    assertThat(heads(north, hidden)).isEmpty();
  }

  /** An initial value of a counter gives the create a third commit. */
  @ParameterizedTest
  @ValueSource(strings = {"}", ",'runs':1}"})
  void givenKeyedCreates_thenOnlyAFreeKeyWithinTheFilterIsAccepted(String end) {
    awaitAccepted(create(north, "Pump", "{'id':'own','site':'north'" + end));
    DocId taken = create(hub, "Pump", "{'id':'taken','site':'south'" + end);
    List<Cid> before = heads(hub, taken);

    create(north, "Pump", "{'id':'taken','site':'west'" + end);
    fleet.awaitState(hub, "north", State.FAILING);
    assertThat(report("north").problems())
        .satisfiesExactly(
            entry -> assertThat(entry).contains("withheld (rejected)", taken.text()),
            cause -> assertThat(cause).contains("outside the filter", taken.text()));
    assertThat(report("north").rejectedCommits()).isOne();
    assertThat(heads(hub, taken)).isEqualTo(before);

    update(hub, "Pump", taken, "{'site':'north'}");
    fleet.awaitState(hub, "north", State.OK);
    assertThat(report("hub-a").notes()).noneMatch(note -> note.contains("outside the filter"));

    ignoreOwnFlows(north);
    DocId outside = create(north, "Pump", "{'id':'free','site':'south'" + end);
    pushByHand(north, hub, "Pump", outside);
    assertThat(heads(hub, outside)).isEmpty();
  }

  @Test
  void givenANoteThatItsDeviceHasMovedOut_thenItsSiteMayBringItBackButNotChangeItOutside() {
    SimulatedMember neighbour = join("neighbour");
    ignoreOwnFlows(north);
    DocId docId = create(north, "Note", "{'site':'north'}");
    settle();
    update(north, "Note", docId, "{'site':'south'}");
    awaitAccepted(docId);
    settle();
    update(neighbour, "Note", docId, "{'site':'north'}");
    settle();
    assertThat(heads(hub, docId)).isEqualTo(heads(neighbour, docId));

    update(north, "Note", docId, "{'site':'south'}");
    awaitAccepted(docId);
    update(north, "Note", docId, "{'text':'late'}");
    pushByHand(north, hub, "Note", docId);
    assertThat(hub.replica().state().get("Note").toString()).doesNotContain("late");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 600})
  void givenOfflineEdits_whenTheHubHasMovedTheNoteMeanwhile_thenTheyAreMerged(int edits) {
    DocId docId = create(north, "Note", "{'site':'north'}");
    settle();
    offline(() -> {
      update(hub, "Note", docId, "{'site':'south'}");
      for (int i = 0; i < edits; i++) {
        update(north, "Note", docId, "{'text':'edit " + i + "'}");
      }
    });

    awaitAccepted(docId);
    assertThat(hub.replica().state().get("Note").toString())
        .contains("south", "edit " + (edits - 1));
  }

  @Test
  void givenLongHistoriesOutsideTheFilter_whenTheDocumentsEnterIt_thenNothingIsRejected() {
    DocId returning = create(north, "Alarm", "{'site':'north','level':1}");
    settle();
    update(north, "Alarm", returning, "{'level':-2}");
    awaitAccepted(returning);
    DocId entering = create(north, "Alarm", "{'site':'north','level':-1}");
    offline(() -> {
      update(north, "Alarm", returning, "{'level':-1}");
      for (int i = 0; i < 1_100; i++) {
        update(north, "Alarm", entering, "{'level':-1}");
      }
      List.of(returning, entering)
          .forEach(docId -> update(north, "Alarm", docId, "{'level':5000}"));
    });

    List.of(returning, entering).forEach(this::awaitAccepted);
  }

  @Test
  void givenForwardedCommits_thenTheFilterOfTheirSignerDecides() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    ignoreOwnFlows(north);
    fleet.network.part("hub-a", "south");
    DocId honest = create(south, "Note", "{'site':'south'}");
    DocId foreign = create(south, "Note", "{'site':'north'}");

    for (DocId docId : List.of(honest, foreign)) {
      copy(south, north, docId);
      pushByHand(north, hub, "Note", docId);
    }

    assertThat(heads(hub, honest)).isNotEmpty();
    assertThat(heads(hub, foreign)).isEmpty();
  }

  @Test
  void givenAMoveThatOnlyALostHubHad_whenTheDeviceBringsItWithAnEdit_thenTheOtherHubAcceptsBoth() {
    SimulatedMember other = fleet.joinHub("hub-b");
    DocId docId = create(hub, "Note", "{'site':'south'}");
    fleet.await("both hubs have the note", () -> !heads(other, docId).isEmpty());
    other.stop();
    update(hub, "Note", docId, "{'site':'north'}");
    fleet.await("the device has the note", () -> !heads(north, docId).isEmpty());
    hub.kill();
    update(north, "Note", docId, "{'text':'edit'}");

    other.start();

    fleet.await("hub-b has the edit", () -> heads(other, docId).equals(heads(north, docId)));
  }

  @Test
  void givenAListedPeerThatPushesEverything_thenOnlyItsSiteArrivesAndNothingIsRetried() {
    north.stop();
    north.leaveFleet();
    SimulatedMember keys = fleet.node("listed");
    north.useKeyOf(keys);
    north.useIdentityOf(keys);
    SimulatedFleet.apply(
        hub,
        YAML + "peers: [{name: go, role: device, labels: {site: west}, id: " + north.id() + "}]");
    north.start();
    north
        .replication()
        .setReplicator(
            new ReplicatorTarget(
                hub.asTarget(false).peer(),
                List.of("Note"),
                List.of(),
                false,
                Map.of("Note", "{}")));

    DocId foreign = create(north, "Note", "{'site':'south'}");
    DocId own = create(north, "Note", "{'site':'west'}");
    fleet.run(Duration.ofMinutes(2));

    assertThat(heads(hub, own)).isNotEmpty();
    assertThat(heads(hub, foreign)).isEmpty();
    assertThat(north.replication().status().get(0).refusedDocuments()).isOne();
    assertThat(report("hub-a").notes()).singleElement().asString().contains("from go");
  }

  @Test
  void givenAFilterThatWasNarrowedWhileADeviceWasOffline_thenItsWritesAreReportedAndWait() {
    offline(() -> {
      create(north, "Pump", "{'id':'a','site':'west'}");
      SimulatedFleet.apply(hub, YAML.replace("site != south", "site = north"));
    });

    fleet.await("the device reports", () -> report("north").description() == 2);
    fleet.awaitState(hub, "north", State.FAILING);
    assertThat(north.replication().account().entries())
        .singleElement()
        .matches(entry -> entry.reason().equals("outside_filter") && entry.count() == 1);
    assertThat(hub.replica().state().get("Pump")).isEmpty();

    SimulatedFleet.apply(hub, YAML);
    fleet.await("the hub has the pump", () -> !hub.replica().state().get("Pump").isEmpty());
  }

  @Test
  void givenAMoveThatLosesAtTheHub_whenADeviceGotItElsewhere_thenTheDeviceLearnsOfTheWinner() {
    SimulatedMember other = fleet.joinHub("hub-b");
    DocId docId = create(hub, "Note", "{'site':'east'}");
    fleet.await("both hubs have the note", () -> !heads(other, docId).isEmpty());
    update(other, "Note", docId, "{'site':'north'}");
    update(hub, "Note", docId, "{'site':'south'}");
    copy(other, north, docId);
    other.kill();

    fleet.await(
        "the note has left",
        () -> north.replica().state().get("Note").toString().contains("south"));
  }

  @Test
  void givenANoteThatIsCreatedAndMovedOutOffline_thenTheHubGetsItUpToTheMove() {
    offline(() -> {
      DocId docId = create(north, "Note", "{'site':'north','text':'handed over'}");
      update(north, "Note", docId, "{'site':'south'}");
      update(north, "Note", docId, "{'text':'local'}");
      assertThat(backlog(north)).isEqualTo(1);
    });

    fleet.await("the hub has the note", () -> !hub.replica().state().get("Note").isEmpty());
    assertThat(hub.replica().state().get("Note").toString()).contains("south", "handed over");
    fleet.await("nothing is left", () -> backlog(north) == 0);
  }

  private static long backlog(SimulatedMember node) {
    return SimulatedFleet.find(node, node.name()).orElseThrow().report().backlog();
  }

  @Test
  void givenARowOfTheHubsSink_whenADeviceRepeatsItsKeyCommit_thenItCannotWriteOutsideItsFilter() {
    ignoreOwnFlows(north);
    DocId docId = hub.replica().ingest("Row", "{\"id\":\"1\"}", "{\"site\":\"south\"}");
    List<Cid> before = heads(hub, docId);

    north.replica().ingest("Row", "{\"id\":\"1\"}", "{\"site\":\"western\"}");
    pushByHand(north, hub, "Row", docId);

    assertThat(heads(hub, docId)).isEqualTo(before);
  }

  @Test
  void givenARowOfOneHubsSink_whenADeviceWithAFilterPassesItOn_thenItBelongsToThatHub() {
    ignoreOwnFlows(north);
    DocId docId = hub.replica().ingest("Row", "{\"id\":\"1\"}", "{\"site\":\"south\"}");
    Cid head = heads(hub, docId).get(0);
    north.replica().merge("Row", head, hub.replica().below(head));
    SimulatedMember neighbour = join("neighbour");

    pushByHand(north, neighbour, "Row", docId);

    assertThat(heads(neighbour, docId)).containsExactly(head);
  }
}
