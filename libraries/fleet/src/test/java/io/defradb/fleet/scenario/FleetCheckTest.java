package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetCheck.Comparison;
import io.defradb.fleet.FleetCheck.Request;
import io.defradb.fleet.FleetCheck.Result;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.CheckReport.Unverified;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.headexchange.ExchangeRequest;
import io.defradb.replication.testing.PeerCalls;
import io.defradb.replication.testing.PeerProbe;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The members of a simulated fleet compare what they hold. A truncation stands for any loss. */
@Tag("long")
class FleetCheckTest {
  private static final String NOTE = "Note";
  private static final String BY_SITE = ", filter: 'site = ${label.site}'";
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Note { site: String name: String total: Int @crdt(type: pncounter) }"
      """;

  private SimulatedFleet fleet;
  private SimulatedMember hub;
  private int written;

  private void start(String flow, String more) {
    start(YAML + "flows: [{collection: Note, direction: " + flow + "}]\n" + more);
  }

  private void startWithTwoHubs(String flow, String more) {
    start(
        YAML.replace("{name: hub-a}", "{name: hub-a}, {name: hub-b}")
            + "flows: [{collection: Note, direction: %s}]\n%s".formatted(flow, more));
  }

  private void start(String yaml) {
    fleet = new SimulatedFleet(1, yaml, true);
    hub = fleet.hub;
  }

  private SimulatedMember join(String name, String site) {
    return fleet.join(name, "", Map.of("site", site));
  }

  private List<DocId> write(SimulatedMember node, String site, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{\"site\":\"" + site + "\",\"name\":\"note " + written++ + "\"}")
        .map(json -> node.replica().create(NOTE, json, EncryptionChoice.NONE))
        .toList();
  }

  private static void increment(SimulatedMember node, DocId docId, int times) {
    IntStream.range(0, times).forEach(i -> node.replica().update(NOTE, docId, "{\"total\":1}"));
  }

  private static int count(SimulatedMember node) {
    return node.replica().state().get(NOTE).size();
  }

  /** Lets the flows and the first periodic checks end. */
  private void settle() {
    fleet.run(Duration.ofSeconds(70));
  }

  private void lose(SimulatedMember node) {
    node.retention().truncate(NOTE, Principal.NODE, true);
    fleet.run(Duration.ofSeconds(2));
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    fleet.await("the check has ended", result::isDone);
    return result.join();
  }

  private FleetCheck check(SimulatedMember node, Request request) {
    return await(node.fleet().check(request));
  }

  private FleetCheck check() {
    return check(hub, Request.ALL);
  }

  private FleetCheck repair() {
    return check(hub, Request.ALL.repairing());
  }

  private static CheckReport report(FleetCheck check, String member) {
    return check.comparisons().stream()
        .filter(it -> it.member().equals(member))
        .map(Comparison::report)
        .findFirst()
        .orElseThrow();
  }

  private static void assertEqual(FleetCheck check) {
    assertThat(check.comparisons()).isNotEmpty();
    assertThat(check.comparisons())
        .allMatch(it -> it.result() == Result.EQUAL && it.report().counts().isEmpty());
  }

  private long bytesOfCheck(SimulatedMember device) {
    long before = device.exchangedBytes();
    check(hub, new Request(List.of(device.name()), Map.of(), List.of(), false, 20));
    return device.exchangedBytes() - before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "up" + BY_SITE, "both", "both" + BY_SITE})
  void givenAHubThatHasLostDocuments_thenTheyAreCountedListedAndRepaired(String flow) {
    start(flow, "");
    SimulatedMember north = join("north", "north");
    SimulatedMember south = join("south", "south");
    List<DocId> docIds = new ArrayList<>(write(north, "north", 150));
    List<DocId> southern = write(south, "south", 3);
    if (flow.equals("both")) {
      docIds.addAll(southern);
    }
    settle();
    assertEqual(check());

    lose(hub);
    FleetCheck found = check();

    assertThat(found.result()).isEqualTo(Result.DIFFERENT);
    assertThat(report(found, "north").counts())
        .isEqualTo(Map.of(Kind.MISSING, (long) docIds.size()));
    assertThat(report(found, "north").findings())
        .allMatch(it -> it.lacking() == Side.THERE)
        .extracting(Finding::docId)
        .isEqualTo(docIds.stream().map(DocId::text).sorted().limit(Request.LISTED).toList());
    assertThat(report(check(north, Request.ALL), "north")).isEqualTo(report(found, "north"));
    assertThat(count(hub)).isZero();

    FleetCheck repaired = repair();

    assertEqual(repaired);
    assertThat(repaired.repaired()).isGreaterThanOrEqualTo(153);
    assertThat(count(hub)).isEqualTo(153);
  }

  @ParameterizedTest
  @ValueSource(strings = {"down", "down" + BY_SITE, "both" + BY_SITE})
  void givenADeviceThatHasLostDocuments_thenThoseOfItsFlowAreRepaired(String flow) {
    start(flow, "");
    SimulatedMember north = join("north", "north");
    write(hub, "north", 100);
    write(hub, "south", 40);
    settle();
    assertEqual(check());
    int expected = flow.contains(BY_SITE) ? 100 : 140;

    lose(north);

    assertThat(check().count(Kind.MISSING)).isEqualTo(expected);
    assertThat(check(north, Request.ALL.repairing()).repaired()).isEqualTo(expected);
    assertThat(count(north)).isEqualTo(expected);
  }

  @Test
  void givenAFilteredFlow_whenEitherSideLosesDocuments_thenTheyReturnWithoutACommand() {
    start("both" + BY_SITE, "");
    SimulatedMember north = join("north", "north");
    write(hub, "north", 5);
    write(north, "north", 5);
    settle();

    lose(north);
    north.kill();
    north.start();
    settle();
    assertThat(count(north)).isEqualTo(10);

    lose(hub);
    fleet.run(Duration.ofHours(6));
    assertThat(count(hub)).isEqualTo(10);
  }

  @Test
  void givenDocumentsThatHaveLeftTheFilterOrWereDeleted_thenNothingDiffers() {
    start("both" + BY_SITE, "");
    SimulatedMember north = join("north", "north");
    List<DocId> docIds = write(north, "north", 4);
    north.replica().delete(NOTE, write(north, "north", 1).get(0));
    settle();

    hub.replica().update(NOTE, docIds.get(0), "{\"site\":\"south\"}");
    north.replica().update(NOTE, docIds.get(1), "{\"site\":\"east\"}");
    hub.replica().delete(NOTE, docIds.get(2));
    fleet.run(Duration.ofSeconds(5));
    hub.replica().update(NOTE, docIds.get(0), "{\"name\":\"later\"}");
    hub.replica().update(NOTE, docIds.get(1), "{\"name\":\"later\"}");
    fleet.run(Duration.ofSeconds(5));

    assertEqual(check());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenASlowFlow_thenItsBacklogIsPendingAndLaterOverdueButNeverMissing(boolean isUp) {
    start("both, rate: 1KB/s", "");
    SimulatedMember north = join("north", "north");
    settle();

    write(isUp ? north : hub, "north", 1_000);
    FleetCheck early = repair();
    fleet.run(Duration.ofSeconds(62));
    FleetCheck late = check();

    assertThat(early.result()).isEqualTo(Result.EQUAL);
    assertThat(early.repaired()).isZero();
    assertThat(report(early, "north").counts()).containsOnlyKeys(Kind.PENDING);
    assertThat(late.result()).isEqualTo(Result.UNVERIFIED);
    assertThat(report(late, "north").counts()).containsOnlyKeys(Kind.OVERDUE);
  }

  @Test
  void givenANewDeviceThatRestartsDuringItsFirstPull_thenTheRestIsNotMissing() {
    start("down, rate: 1KB/s", "");
    write(hub, "north", 600);
    SimulatedMember north = join("north", "north");
    fleet.run(Duration.ofSeconds(10));
    north.kill();
    north.start();
    fleet.run(Duration.ofSeconds(10));

    assertThat(report(check(north, Request.ALL), "north").counts()).containsOnlyKeys(Kind.PENDING);
  }

  @Test
  void givenWritesOnAllMembers_whenChecksRunMeanwhile_thenNothingDiffers() {
    startWithTwoHubs("both" + BY_SITE, "");
    fleet.network.delay(Duration.ofMillis(5), Duration.ofMillis(80));
    List<SimulatedMember> members =
        List.of(hub, fleet.joinHub("hub-b"), join("one", "north"), join("two", "north"));
    DocId shared = write(hub, "north", 1).get(0);
    settle();

    long pending = 0;
    for (int i = 0; i < 10; i++) {
      CompletableFuture<FleetCheck> check = hub.fleet().check(Request.ALL);
      for (int step = 0; !check.isDone(); step++) {
        SimulatedMember writer = members.get((i + step) % members.size());
        write(writer, "north", 1);
        increment(writer, shared, 1);
        fleet.run(Duration.ofMillis(100));
      }
      assertThat(check.join().comparisons()).allMatch(it -> it.result() == Result.EQUAL);
      pending += check.join().count(Kind.PENDING);
    }
    assertThat(pending).isPositive();
  }

  @Test
  void givenTwoHubs_thenEachChecksBothHubsAndTheDevicesOfTheOther() {
    startWithTwoHubs("up", "");
    SimulatedMember other = fleet.joinHub("hub-b");
    List<SimulatedMember> devices =
        IntStream.range(0, 4).mapToObj(i -> join("device-" + i, "north")).toList();
    devices.forEach(device -> write(device, "north", 2));
    write(hub, "north", 3);
    fleet.run(Duration.ofMinutes(3));
    assertEqual(check());
    assertThat(check().comparisons())
        .extracting(Comparison::hub)
        .hasSize(5)
        .contains("hub-a", "hub-b");

    lose(other);

    assertThat(report(check(), "hub-a").counts()).isEqualTo(Map.of(Kind.MISSING, 11L));
    assertThat(report(check(other, Request.ALL), "hub-b").findings())
        .hasSize(11)
        .allMatch(it -> it.lacking() == Side.HERE);
    assertEqual(repair());
    assertThat(count(other)).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "up" + BY_SITE, "both" + BY_SITE})
  void givenEvictedDocumentsThatTheHubHasLost_thenCheckAndCompareNameThemAsLost(String flow) {
    start(flow, "retention: [{collection: Note, evictAfter: 5s, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    List<String> lost = write(north, "north", 3).stream().map(DocId::text).sorted().toList();
    settle();
    assertThat(count(north)).isZero();
    assertEqual(check());

    lose(hub);

    assertThat(report(repair(), "north").findings())
        .allMatch(it -> it.kind() == Kind.LOST)
        .extracting(Finding::docId)
        .isEqualTo(lost);
    for (var pair : List.of(List.of(north, hub), List.of(hub, north))) {
      PeerInfo peer = pair.get(1).asTarget(false).peer();
      assertThat(await(pair.get(0).replication().compare(peer, List.of(NOTE), 10)))
          .allMatch(it -> it.kind() == Kind.LOST)
          .extracting(DocumentDifference::docId)
          .isEqualTo(lost);
    }
  }

  @Test
  void
      givenAHubThatLosesEvictedDocumentsUnnoticed_thenThePeriodicCheckPutsThemIntoTheAccountOnce() {
    start("up" + BY_SITE, "retention: [{collection: Note, evictAfter: 5s, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    write(north, "north", 3);
    settle();

    north.kill();
    lose(hub);
    ConflictRetry.OWN.commit( // a damaged store leaves no such sign of the loss
        hub.replica().database(),
        it ->
            new RetentionRecords(it, it.catalog().activeByName(NOTE).orElseThrow())
                .set(RetentionRecords.Figure.TRUNCATION_STEPS, 0));
    north.start();
    fleet.run(Duration.ofSeconds(3));
    assertThat(north.replication().account().count(AccountEntry.State.LOST)).isZero();
    settle();
    assertThat(north.replication().account().count(AccountEntry.State.LOST)).isEqualTo(3);

    assertThat(check().count(Kind.LOST)).isEqualTo(3);
    settle();
    assertThat(north.replication().account().count(AccountEntry.State.LOST)).isEqualTo(3);
  }

  @Test
  void givenAFlowDown_whenTheHubHasLostDocuments_thenTheDeviceReturnsThem() {
    start("down" + BY_SITE, "");
    join("north", "north");
    write(hub, "north", 3);
    settle();

    lose(hub);

    assertThat(report(check(), "north").counts()).isEqualTo(Map.of(Kind.MISSING, 3L));
    assertEqual(repair());
    assertThat(count(hub)).isEqualTo(3);
  }

  @Test
  void givenEvictedDocumentsThatAnotherDeviceStillHas_whenRepaired_thenNothingIsLost() {
    start(
        "both",
        "retention: [{collection: Note, labels: {site: north}, evictAfter: 5s, confirmations: 1}]");
    write(join("north", "north"), "north", 3);
    join("south", "south");
    settle();

    lose(hub);

    assertEqual(repair());
    assertThat(count(hub)).isEqualTo(3);
  }

  @Test
  void givenEvictedDocumentsThatOnlyTheOtherHubHas_thenTheyAreMissingAndNotLost() {
    startWithTwoHubs("up", "retention: [{collection: Note, evictAfter: 5s}]");
    SimulatedMember other = fleet.joinHub("hub-b");
    SimulatedMember north = join("north", "north");
    write(north, "north", 3);
    fleet.run(Duration.ofMinutes(3));
    assertThat(count(north)).isZero();

    lose(check(north, Request.ALL).comparisons().get(0).hub().equals("hub-a") ? hub : other);

    assertThat(report(check(), "north").counts()).isEqualTo(Map.of(Kind.MISSING, 3L));
    assertEqual(repair());
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both", "both" + BY_SITE})
  void givenAHubThatForgetsWhatKafkaHas_thenNothingDiffers(String flow) {
    start(
        flow,
        "retention: [{collection: Note, role: hub, evictAfter: 5s, connector: lake, acceptLimits: true}]");
    write(join("north", "north"), "north", 70);
    fleet.run(Duration.ofSeconds(10));
    RetentionNodes.deliver(hub, NOTE);
    fleet.await("the hub has evicted", () -> count(hub) == 0);
    SimulatedMember late = join("late", "north");
    settle();

    assertEqual(repair());
    assertThat(count(hub) + count(late)).isZero();
  }

  @Test
  void givenAHubThatHasChangedAndForgottenADocumentOfAFlowUp_thenItIsNotCalledMissing() {
    start(
        "up",
        "retention: [{collection: Note, role: hub, evictAfter: 5s, connector: lake, acceptLimits: true}]");
    SimulatedMember north = join("north", "north");
    DocId note = write(north, "north", 1).get(0);
    increment(north, note, 20);
    fleet.run(Duration.ofSeconds(2));
    increment(hub, note, 20);
    RetentionNodes.deliver(hub, NOTE);
    fleet.await("the hub has evicted", () -> count(hub) == 0);

    assertThat(report(check(), "north").hasDifferences()).isFalse();
  }

  @Test
  void givenACopyThatWasEvictedBeforeTheDeviceGotOtherLabels_thenItIsNotCalledLost() {
    start("down" + BY_SITE, "retention: [{collection: Note, evictAfter: 5s, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    write(hub, "north", 1);
    fleet.await("the device has it", () -> count(north) == 1);
    fleet.await("the device has evicted it", () -> count(north) == 0);
    hub.fleet()
        .change(
            new MemberChange("north", "", Map.of("site", "south"), Set.of()), Confirmation.GIVEN);
    settle();

    assertEqual(check());
  }

  @Test
  void givenACutHistory_thenNothingDiffersAndAHubsNewerChangeIsNoDifferenceInAFlowUp() {
    start("up", "retention: [{collection: Note, keepHistory: 3, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    DocId meter = write(north, "north", 1).get(0);
    increment(north, meter, 300);
    fleet.await("the history is cut", () -> RetentionNodes.events(north).size() < 100);
    increment(hub, meter, 1);

    assertEqual(check());
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both"})
  void givenACutHistoryAndARestoredHub_whenTheyHaveConverged_thenNothingDiffers(String flow) {
    start(flow, "retention: [{collection: Note, keepHistory: 3, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    DocId meter = write(north, "north", 1).get(0);
    increment(north, meter, 20);
    fleet.run(Duration.ofSeconds(2));
    SimulatedDisk.Copy backup = hub.disk().copy();
    increment(north, meter, 200);
    fleet.await("the history is cut", () -> RetentionNodes.events(north).size() < 100);

    hub.kill();
    hub.disk().restore(backup);
    hub.start();
    fleet.run(Duration.ofMinutes(3));

    assertThat(hub.replica().state().get(NOTE)).isEqualTo(north.replica().state().get(NOTE));
    assertEqual(check());
  }

  @Test
  void givenUsedDocuments_thenOnlyThoseThatTheDeviceHasUsedAreExpectedThere() {
    start("both, documents: used", "");
    SimulatedMember north = join("north", "north");
    write(hub, "north", 80);
    DocId used = write(north, "north", 1).get(0);
    settle();
    increment(hub, used, 1);
    settle();
    assertEqual(check());

    lose(hub);

    assertThat(report(repair(), "north").repaired()).isOne();
    assertThat(hub.replica().state().get(NOTE).iterator().next().get("total").asInt()).isOne();
  }

  @Test
  void givenProtectedDocuments_whenTheyAreRepaired_thenTheyKeepTheirOwner() {
    start(
        """
        name: plants
        hubs: [{name: hub-a}]
        schema: 'type Note @policy(id: "notes", resource: "note") { site: String name: String }'
        policies:
          notes:
            name: notes
            resources:
              note:
                permissions: {read: {expr: owner}, update: {expr: owner}, delete: {expr: owner}}
                relations: {owner: {types: [actor]}}
        flows: [{collection: Note, direction: up}]
        """);
    SimulatedMember north = join("north", "north");
    DocId docId =
        north
            .replica()
            .create(ProtectedNotes.OWNER, NOTE, "{\"name\":\"a\"}", EncryptionChoice.NONE);
    settle();
    assertEqual(check());

    lose(hub);

    assertThat(repair().repaired()).isOne();
    String owner =
        hub.replica()
            .database()
            .read(it -> it.access().owner(it.catalog().requireByName(NOTE), docId));
    assertThat(owner).isEqualTo(ProtectedNotes.OWNER.did());
  }

  private void extend(SimulatedMember node, String fields) {
    ConflictRetry.OWN.commit(
        node.replica().database(),
        it -> new CollectionEditor().add(it, "extend type Note { " + fields + " }"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both"})
  void givenAValueOfAFieldThatTheHubLacks_thenTheDocumentIsUnapplied(String flow) {
    start(flow, "");
    SimulatedMember pump = join("pump", "north");
    extend(pump, "extra: String");
    pump.replica().create(NOTE, "{\"extra\":\"x\"}", EncryptionChoice.NONE);
    settle();

    assertThat(check().count(Kind.UNAPPLIED)).isOne();
  }

  @Test
  void givenManyGeneratedIdsThatTheFleetLacks_thenTheyAreNoDifferenceAndHideNoOtherField() {
    start("both", "");
    SimulatedMember pump = join("pump", "north");
    join("reader", "north");
    extend(pump, "generatedId: String a: Int b: Int c: Int d: Int");
    IntStream.range(0, 1001)
        .forEach(i ->
            pump.replica().create(NOTE, "{\"generatedId\":\"" + i + "\"}", EncryptionChoice.NONE));
    settle();
    assertEqual(check());

    for (String field : List.of("a", "b", "c", "d")) {
      pump.replica().create(NOTE, "{\"" + field + "\":1}", EncryptionChoice.NONE);
    }
    settle();

    assertThat(hub.replication().account().entries())
        .singleElement()
        .returns(4L, AccountEntry::count);
  }

  @Test
  void givenASelectionWithNothingToCompare_thenTheCheckFailsInsteadOfBeingEqual() {
    start("up", "");
    join("pump", "north");

    assertThatThrownBy(
            () -> hub.fleet().check(new Request(List.of("hub-a"), Map.of(), List.of(), false, 1)))
        .hasMessageContaining("nothing can be compared");
  }

  @Test
  void givenAListedHubThatHasNotJoined_thenTheCheckIsEqualAndNamesIt() {
    startWithTwoHubs("up", "");
    SimulatedMember north = join("north", "north");
    settle();

    FleetCheck all = check();

    assertEqual(all);
    assertThat(all.absentHubs()).containsExactly("hub-b");
    assertEqual(check(hub, new Request(List.of("north"), Map.of(), List.of(), false, 20)));
    assertEqual(check(north, Request.ALL));
  }

  @Test
  void givenMembersThatCannotBeChecked_thenTheResultSaysWhy() {
    startWithTwoHubs(
        "up",
        "peers: [{id: "
            + new SimulatedFleet(2, YAML).node("go").id()
            + ", name: go, role: device}]");
    fleet.joinHub("hub-b").kill();
    join("current", "north");
    join("silent", "north").kill();
    join("revoked", "north");
    hub.fleet().revoke("revoked", true, Confirmation.GIVEN);
    join("elsewhere", "south");
    fleet.run(Duration.ofMinutes(3));

    FleetCheck check = check();

    assertThat(check.result()).isEqualTo(Result.UNVERIFIED);
    assertThat(check.comparisons())
        .extracting(
            Comparison::member,
            it -> it.report().unverified().stream().map(Unverified::cause).toList())
        .containsExactly(
            tuple("current", List.of()),
            tuple("elsewhere", List.of()),
            tuple("go", List.of(Cause.UNSUPPORTED)),
            tuple("hub-a", List.of(Cause.SILENT)),
            tuple("silent", List.of(Cause.SILENT)));
    assertThat(
            check(hub, new Request(List.of(), Map.of("site", "south"), List.of(NOTE), false, 1))
                .comparisons())
        .extracting(Comparison::member)
        .containsExactly("elsewhere");
    assertThatThrownBy(
            () -> hub.fleet().check(new Request(List.of("nobody"), Map.of(), List.of(), false, 1)))
        .hasMessageContaining("no such member");
    assertThatThrownBy(() ->
            hub.fleet().check(new Request(List.of(), Map.of("site", "typo"), List.of(), false, 1)))
        .hasMessageContaining("no active member");
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both" + BY_SITE})
  void givenTheDocumentOfAnotherDevice_thenAHubRevealsNothingOfIt(String flow) {
    start(flow, "");
    SimulatedMember north = join("north", "north");
    DocId own = write(north, "north", 1).get(0);
    DocId foreign = write(join("south", "south"), "south", 1).get(0);
    settle();

    assertThat(PeerProbe.CHECK.ask(fleet.network, north, hub, own))
        .isEqualTo(PeerProbe.Result.REVEALED);
    assertThat(PeerProbe.CHECK.ask(fleet.network, north, hub, foreign))
        .isEqualTo(PeerProbe.Result.SILENT);
  }

  @Test
  void givenADevice_whenItRequestsTheCheckOfAnother_thenTheHubRejectsThat() {
    start("up", "");
    SimulatedMember north = join("north", "north");
    SimulatedMember south = join("south", "south");
    var request =
        new ExchangeRequest.Delegate(
            hub.replica().collectionId(NOTE),
            south.id(),
            hub.id(),
            new CheckOptions(CheckOptions.Mode.COUNT, 10));

    assertThat(
            PeerCalls.message(
                fleet.network, north, hub, ExchangeProtocol.CHECK_ID, request.encode()))
        .hasValueSatisfying(response -> assertThat(response.toUtf8()).contains("only a hub"));
  }

  @Test
  void givenExpiredMarkers_thenTheCheckSaysSoAndStillVerifiesTheRestInFewBytes() {
    start("both" + BY_SITE, "retention: [{collection: Note, maxSize: 1MB, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    for (int i = 0; i < 100 && !hasExpiredMarkers(north); i++) {
      write(north, "north", 100);
      fleet.run(Duration.ofSeconds(2));
    }
    settle();

    CheckReport report = report(repair(), "north");

    assertThat(report.unverified())
        .extracting(Unverified::cause)
        .containsExactly(Cause.EXPIRED_MARKERS);
    assertThat(check().result()).isEqualTo(Result.EQUAL);
    assertThat(report.hasDifferences()).isFalse();
    assertThat(report.repaired()).isZero();
    assertThat(bytesOfCheck(north)).isLessThan(10_000);

    lose(hub);
    CheckReport later = report(check(), "north");

    assertThat(later.count(Kind.MISSING)).isEqualTo(count(north));
    assertThat(later.count(Kind.LOST)).isPositive().isEqualTo(later.documents() - count(north));
  }

  private static boolean hasExpiredMarkers(SimulatedMember node) {
    return RetentionNodes.records(node, NOTE, it -> it.get(RetentionRecords.Figure.UNMARKED_UNTIL))
        > 0;
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "up" + BY_SITE, "both" + BY_SITE})
  void givenEqualDocumentsOfWhichSomeAreEvicted_thenTheBytesDoNotDependOnTheirNumber(String flow) {
    start(flow, "retention: [{collection: Note, evictAfter: 100s, confirmations: 1}]");
    SimulatedMember north = join("north", "north");
    write(join("south", "south"), "south", 200);
    write(north, "north", 300);
    fleet.await("the device has evicted", () -> count(north) == 0);
    write(north, "north", 300);
    settle();

    assertEqual(check());
    assertThat(bytesOfCheck(north)).isLessThan(2_500);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenATypeThatFlowsDown_whenTheDevicesOwnChangeHidesTheHubs_thenTheCheckSaysSo(
      boolean isDeleted) {
    start("down", "");
    SimulatedMember panel = join("panel", "north");
    DocId docId = write(hub, "north", 1).get(0);
    settle();
    if (isDeleted) {
      panel.replica().delete(NOTE, docId);
    } else {
      panel.replica().update(NOTE, docId, "{\"name\":\"first\"}");
      panel.replica().update(NOTE, docId, "{\"name\":\"second\"}");
    }
    fleet.run(Duration.ofMinutes(1)); // the first periodic check is over
    assertThat(check().result()).isEqualTo(FleetCheck.Result.EQUAL);
    panel.replication().acknowledge(null, null);

    hub.replica().update(NOTE, docId, "{\"name\":\"of the hub\"}");
    fleet.await(
        "the account has the hidden change",
        () ->
            panel
                .replication()
                .account()
                .entries()
                .contains(AccountEntry.of(Reason.HIDDEN_BY_OWN_CHANGE, NOTE, 1, List.of(docId))));
    fleet.run(Duration.ofMinutes(5));
    hub.replica().update(NOTE, docId, "{\"site\":\"north\"}");
    settle();
    assertThat(report(repair(), "panel").findings())
        .singleElement()
        .matches(it -> it.kind() == CheckReport.Kind.UNAPPLIED && it.docId().equals(docId.text()));

    lose(panel);
    assertThat(repair().result()).isEqualTo(FleetCheck.Result.EQUAL);
    assertThat(panel.replica().state()).isEqualTo(hub.replica().state());
    assertThat(panel.replication().account().entries())
        .extracting(AccountEntry::reason)
        .containsExactly(Reason.DROPPED_UNCONFIRMED.label());
  }

  @Test
  void givenAPeriodicCheckThatCannotFetch_whenTheCauseHasPassed_thenItIsRepeatedSoon() {
    start("down", "");
    SimulatedMember panel = join("panel", "north");
    write(hub, "north", 3);
    settle();
    lose(panel);
    ConflictRetry.OWN.commit( // a known truncation would let the device pull without a check
        panel.replica().database(),
        it ->
            new RetentionRecords(it, it.catalog().requireByName(NOTE))
                .set(RetentionRecords.Figure.TRUNCATED_AT, 0));
    panel.kill();
    panel.start();
    fleet.run(Duration.ofSeconds(5));
    panel.disk().setFull(true);
    settle();
    assertThat(count(panel)).isZero();

    panel.disk().setFull(false);
    fleet.run(Duration.ofMinutes(10));

    assertThat(count(panel)).isEqualTo(3);
  }
}
