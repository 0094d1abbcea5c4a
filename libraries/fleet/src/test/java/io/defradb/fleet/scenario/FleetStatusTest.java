package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.Reason;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.SimulatedDisk;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hub's status shows what is overdue, withheld or lost, until it ends or is acknowledged. */
@Tag("slow")
class FleetStatusTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Part { sku: String @index(unique: true), qty: Int }
        type Manual { page: Int }
      flows:
        - {collection: Part, direction: both}
        - {collection: Manual, direction: down, rate: 1KB/s}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember otherHub = fleet.joinHub("hub-b");
  private final SimulatedMember pump = fleet.join("pump", "", Map.of());
  private int losses;

  FleetStatusTest() {
    awaitAtBothHubs("pump", State.OK);
  }

  private void awaitAtBothHubs(String name, State state) {
    fleet.awaitState(hub, name, state);
    fleet.awaitState(otherHub, name, state);
  }

  private static MemberStatus row(SimulatedMember viewer, String name) {
    return SimulatedFleet.find(viewer, name).orElseThrow();
  }

  private static MemberReport report(SimulatedMember viewer, String name) {
    return Objects.requireNonNull(row(viewer, name).report());
  }

  private static MemberAccount account(SimulatedMember viewer, String name) {
    return Objects.requireNonNull(report(viewer, name).account());
  }

  private static DocId create(SimulatedMember node, String collection, String json) {
    return node.replica().create(collection, json, EncryptionChoice.NONE);
  }

  /** Records a loss that has no DocIDs, so that each of them looks the same. */
  private static void lose(SimulatedMember node, String collection) {
    ConflictRetry.OWN.commit(
        node.replica().database(),
        transaction ->
            new NoticeStore(transaction).add(Notice.DROPPED_UNCONFIRMED, collection, 3, List.of()));
  }

  private void lose(SimulatedMember node) {
    create(node, "Part", "{\"sku\":\"lost-" + losses++ + "\"}");
    lose(node, "Part");
  }

  @Test
  void givenASharedType_whenAHubDropsIt_thenTheHubIsFailingUntilItRestarts() {
    ConflictRetry.OWN.commit(
        hub.replica().database(),
        it -> new CollectionEditor().remove(it, Principal.NODE, List.of("Part"), true));

    awaitAtBothHubs("hub-a", State.FAILING);
    assertThat(report(hub, "hub-a").problems()).anyMatch(it -> it.contains("shared type Part"));

    hub.kill();
    hub.start();
    awaitAtBothHubs("hub-a", State.OK);
  }

  @Test
  void givenADroppedType_whenTheSameFileIsApplied_thenItsDocumentsFlowAgain() {
    DocId before = create(pump, "Part", "{\"sku\":\"before\"}");
    fleet.await("the hubs have it", () -> has(hub, before) && has(otherHub, before));
    ConflictRetry.OWN.commit(
        hub.replica().database(),
        it -> new CollectionEditor().remove(it, Principal.NODE, List.of("Part"), true));
    awaitAtBothHubs("hub-a", State.FAILING);

    assertThat(SimulatedFleet.apply(hub, YAML).steps()).singleElement().asString().contains("Part");

    DocId up = create(pump, "Part", "{\"sku\":\"up\"}");
    DocId down = create(hub, "Part", "{\"sku\":\"down\"}");
    fleet.await("both arrive", () -> has(hub, up) && has(pump, down) && has(otherHub, down));
    awaitAtBothHubs("hub-a", State.OK);
    var repair = hub.fleet().check(FleetCheck.Request.ALL.repairing());
    fleet.await("the repair has ended", repair::isDone);
    assertThat(has(hub, before)).isTrue();
    assertThat(SimulatedFleet.apply(hub, YAML).steps()).isEmpty();
  }

  @Test
  void givenALocalTypeInPlaceOfADroppedType_whenTheSameFileIsApplied_thenTheApplyFails() {
    ConflictRetry.OWN.commit(
        hub.replica().database(),
        it -> new CollectionEditor().remove(it, Principal.NODE, List.of("Part"), true));
    hub.replica().addSchema("type Part { sku: Int }");
    create(hub, "Part", "{\"sku\":1}");

    assertThatThrownBy(() -> SimulatedFleet.apply(hub, YAML))
        .hasMessageContaining("cannot repair this hub");
  }

  private static boolean has(SimulatedMember node, DocId docId) {
    return node.replica()
        .database()
        .read(it -> it.commits().tip(it.catalog().requireByName("Part"), docId).isPresent());
  }

  @Test
  void givenARetentionRule_whenADeviceRemovesItsPolicy_thenItIsFailingUntilItRestarts() {
    SimulatedFleet.apply(hub, YAML + "retention: [{collection: Manual, evictAfter: 1d}]");
    fleet.await("the device has the rule", () -> !pump.retention().policies().isEmpty());

    pump.retention().set("Manual", null);

    awaitAtBothHubs("pump", State.FAILING);
    assertThat(report(hub, "pump").problems())
        .singleElement()
        .asString()
        .contains("rule of Manual");
    pump.kill();
    pump.start();
    awaitAtBothHubs("pump", State.OK);
  }

  @Test
  void givenALoss_whenAcknowledgedAtOneHub_thenItEndsEverywhereAndAnEqualLossIsShownAgain() {
    lose(pump);
    awaitAtBothHubs("pump", State.FAILING);
    Set<String> seen = account(otherHub, "pump").ids();
    assertThat(report(otherHub, "pump").problems())
        .singleElement()
        .asString()
        .contains(seen)
        .contains("3 documents of Part", Reason.DROPPED_UNCONFIRMED.remedy());

    otherHub.fleet().acknowledge("pump", seen);
    fleet.run(Duration.ofSeconds(20));

    assertThat(List.of(hub, otherHub, pump)).allMatch(it -> row(it, "pump").state() == State.OK);
    assertThat(pump.replication().account().entries()).isEmpty();

    lose(pump);

    awaitAtBothHubs("pump", State.FAILING);
    assertThatThrownBy(() -> hub.fleet().acknowledge("pump", seen))
        .hasMessageContaining("has changed");
  }

  @Test
  void givenAnOfflineMember_whenItsLossesAreAcknowledged_thenOnlyThoseThatWereSeenEnd() {
    lose(pump);
    lose(pump, "Manual");
    awaitAtBothHubs("pump", State.FAILING);
    List.of("hub-a", "hub-b").forEach(name -> fleet.network.part("pump", name));
    awaitAtBothHubs("pump", State.SILENT);
    lose(pump);

    hub.fleet().acknowledge("pump", account(hub, "pump").ids());
    fleet.await("the other hub hides them", () -> account(otherHub, "pump").entries().isEmpty());
    List.of("hub-a", "hub-b").forEach(name -> fleet.network.join("pump", name));

    awaitAtBothHubs("pump", State.FAILING);
    fleet.run(Duration.ofSeconds(20));
    assertThat(pump.replication().account().entries())
        .isEqualTo(account(hub, "pump").entries())
        .singleElement()
        .returns("Part", AccountEntry::collection)
        .returns(6L, AccountEntry::count);
  }

  @Test
  void givenARevokedDeviceAndARevokedHub_whenTheHubRestarts_thenTheirLossesStayUntilAcknowledged() {
    lose(pump);
    lose(otherHub);
    awaitAtBothHubs("pump", State.FAILING);
    awaitAtBothHubs("hub-b", State.FAILING);
    fleet.run(Duration.ofMinutes(1));
    List.of(pump, otherHub).forEach(SimulatedMember::kill);
    hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN);
    hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);
    hub.kill();
    hub.start();

    for (String name : List.of("pump", "hub-b")) {
      assertThat(row(hub, name).state()).isEqualTo(State.REVOKED);
      assertThat(account(hub, name).entries()).hasSize(1);
      hub.fleet().acknowledge(name, account(hub, name).ids());
    }

    assertThat(report(hub, "pump").problems()).isEmpty();
    assertThat(SimulatedFleet.find(hub, "hub-b")).isEmpty();
  }

  @Test
  void givenMoreEntriesThanFitIntoAReport_thenTheRestIsCountedAndFollowsTheAcknowledgement() {
    IntStream.range(0, 40).forEach(i -> lose(pump, "Type" + i));
    fleet.awaitState(hub, "pump", State.FAILING);
    assertThat(report(hub, "pump").problems()).anyMatch(it -> it.contains("or lost writes: 8"));

    hub.fleet().acknowledge("pump", account(hub, "pump").ids());

    assertThat(row(hub, "pump").state()).isEqualTo(State.FAILING);
    fleet.run(Duration.ofSeconds(20));
    assertThat(account(hub, "pump").entries()).hasSize(8);
  }

  @Test
  void givenADeviceThatIsBehindOnWhatFlowsDown_thenItLagsUntilItHasEverything() {
    IntStream.range(0, 1_500).forEach(i -> create(hub, "Manual", "{\"page\":" + i + "}"));

    fleet.run(Duration.ofSeconds(80));

    assertThat(pump.replica().state().get("Manual")).hasSizeLessThan(1_500);
    assertThat(row(hub, "pump").state()).isEqualTo(State.LAGGING);
    assertThat(row(hub, "pump").findings()).singleElement().asString().contains("not received");
    fleet.awaitState(hub, "pump", State.OK);
    assertThat(pump.replica().state().get("Manual")).hasSize(1_500);
  }

  @Test
  void givenAHubThatGetsAnothersChangesSlowly_thenItLagsUntilItHasThem() {
    List.of(pump, otherHub).forEach(SimulatedMember::kill);
    IntStream.range(0, 1_500).forEach(i -> create(hub, "Manual", "{\"page\":" + i + "}"));
    fleet.run(Duration.ofMinutes(2));
    fleet.network.limitRate(2_000);

    otherHub.start();
    fleet.run(Duration.ofSeconds(30));

    assertThat(List.of(hub, otherHub)).allMatch(it -> row(it, "hub-b").state() == State.LAGGING);

    assertThat(row(otherHub, "hub-b").findings()).anyMatch(it -> it.contains("hub-a"));
    assertThat(row(hub, "hub-a").state()).isNotEqualTo(State.OK);
    awaitAtBothHubs("hub-b", State.OK);
    assertThat(otherHub.replica().state().get("Manual")).hasSize(1_500);
  }

  @Test
  void givenSeparatedHubs_whenTheOtherHubHasAChangeForADevice_thenTheDeviceLags() {
    fleet.run(Duration.ofMinutes(2)); // until the device has its preferred hub
    boolean followsA = account(hub, "pump").source().equals("hub-a");
    SimulatedMember other = followsA ? otherHub : hub;
    fleet.network.part("hub-a", "hub-b");
    create(other, "Manual", "{\"page\":1}");
    fleet.run(Duration.ofSeconds(80));

    var unused = pump.host().connect(other.addresses());
    fleet.run(Duration.ofSeconds(5));

    assertThat(pump.replica().state().get("Manual")).isEmpty();
    assertThat(row(other, "pump").state()).isEqualTo(State.LAGGING);
    assertThat(row(other, "pump").findings()).singleElement().asString().startsWith("its hub");
    fleet.network.join("hub-a", "hub-b");
    awaitAtBothHubs("pump", State.OK);
  }

  @Test
  void givenALinkThatHasTimedOut_whenTheDeviceReports_thenTheSilenceCountsAsBehind() {
    fleet.run(Duration.ofSeconds(20));
    List.of("hub-a", "hub-b").forEach(name -> fleet.network.part("pump", name));

    fleet.run(Duration.ofSeconds(100));

    assertThat(account(pump, "pump").behind()).isGreaterThan(Duration.ofSeconds(80));
  }

  @Test
  void givenReportsThatWaitBehindDataOnAThinLink_thenNoHubShowsOkWhileWritesAreOverdue() {
    fleet.run(Duration.ofSeconds(20));
    fleet.network.limitRate(2_000);
    long sentBefore = pump.host().traffic().sentBytes();
    var random = new Random(1);
    for (int i = 0; i < 200; i++) {
      create(
          pump, "Part", "{\"sku\":\"%s\"}".formatted(new BigInteger(16_000, random).toString(36)));
    }
    fleet.run(Duration.ofSeconds(65));

    for (int seconds = 65; seconds < 200; seconds += 5) {
      assertThat(row(pump, "pump").state()).isEqualTo(State.LAGGING);
      assertThat(List.of(row(hub, "pump").state(), row(otherHub, "pump").state()))
          .as("after %d seconds", seconds)
          .containsOnly(State.LAGGING);
      fleet.run(Duration.ofSeconds(5));
    }

    awaitAtBothHubs("pump", State.OK);
    assertThat(hub.replica().state().get("Part")).hasSize(200);
    assertThat(pump.host().traffic().sentBytes() - sentBefore)
        .as("the bytes for a backlog of 400 kB, which each switch of the hub sends again")
        .isLessThan(1_700_000);
  }

  @Test
  void givenAThinLinkThatIsBusyAndKeepsUp_thenTheDeviceStaysOk() {
    fleet.network.limitRate(2_000);
    var random = new Random(1);

    for (int i = 0; i < 75; i++) {
      create(
          pump, "Part", "{\"sku\":\"%s\"}".formatted(new BigInteger(8_000, random).toString(36)));
      fleet.run(Duration.ofSeconds(2));

      assertThat(row(hub, "pump").state()).isEqualTo(State.OK);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAHubThatWasDown_whenItIsBack_thenNoMemberIsShownAsFailing(boolean isFirst) {
    SimulatedMember restarted = isFirst ? hub : otherHub;
    fleet.network.delay(Duration.ofMillis(20), Duration.ofMillis(50));
    restarted.kill();
    fleet.run(Duration.ofSeconds(40));

    restarted.start();

    for (int i = 0; i < 150; i++) {
      fleet.run(Duration.ofMillis(100));
      assertThat(restarted.fleet().status().orElseThrow().members())
          .noneMatch(it -> it.state() == State.FAILING);
    }
    awaitAtBothHubs("hub-a", State.OK);
    awaitAtBothHubs("hub-b", State.OK);
  }

  @Test
  void givenAConnectedMemberThatNoLongerReports_thenItLags() {
    fleet.run(Duration.ofMinutes(30));
    assertThat(row(hub, "pump").state()).isEqualTo(State.OK);

    pump.stopFleet();

    awaitAtBothHubs("pump", State.LAGGING);
    assertThat(row(hub, "pump").findings()).singleElement().asString().contains("last report");
  }

  @Test
  void givenAReportedBacklog_whenNoFurtherReportArrives_thenTheMemberLagsOnceItWouldBeOverdue() {
    SimulatedFleet.apply(hub, YAML.replace("direction: both", "direction: both, rate: 1KB/s"));
    fleet.run(Duration.ofSeconds(20));
    IntStream.range(0, 400).forEach(i -> create(pump, "Part", "{\"sku\":\"" + i + "\"}"));
    fleet.await(
        "the hub knows the backlog", () -> report(hub, "pump").backlogAge().toSeconds() > 3);

    pump.stopFleet();

    fleet.run(Duration.ofSeconds(45));
    assertThat(row(hub, "pump").state()).isEqualTo(State.OK);
    fleet.run(Duration.ofSeconds(15));
    assertThat(List.of(row(hub, "pump").state(), row(otherHub, "pump").state()))
        .containsOnly(State.LAGGING);
    assertThat(row(hub, "pump").findings()).singleElement().asString().contains("last report");
  }

  @Test
  void givenAFailedBackgroundTask_thenTheMemberFailsForAWhileAndANoteRemains() {
    var failures = new TaskFailures(Loggers.get("db"));
    pump.watch(failures);

    failures.count("Compacting the store");

    awaitAtBothHubs("pump", State.FAILING);
    awaitAtBothHubs("pump", State.OK);
    assertThat(report(hub, "pump").notes()).singleElement().asString().contains("Compacting");
  }

  @Test
  void givenOneUniqueValueAndAConflictFromAnOfflineDevice_thenTheyAreNotesAndOnlyTheFirstLasts() {
    DocId shared = create(hub, "Part", "{\"sku\":\"a\",\"qty\":1}");
    fleet.await("it has arrived", () -> pump.replica().state().get("Part").size() == 1);
    pump.kill();
    create(hub, "Part", "{\"sku\":\"b\",\"qty\":1}");
    hub.replica().update("Part", shared, "{\"qty\":2}");
    hub.replica().update("Part", shared, "{\"qty\":3}");
    fleet.run(Duration.ofSeconds(10));
    pump.start();
    DocId doubled = create(pump, "Part", "{\"sku\":\"b\",\"qty\":2}");
    pump.replica().update("Part", shared, "{\"qty\":4}");

    fleet.run(Duration.ofMinutes(1));

    assertThat(account(otherHub, "hub-a").warnings())
        .extracting(Warning::cause)
        .containsExactly("unique_index", "lost_write");
    assertThat(report(otherHub, "hub-a").notes()).anyMatch(it -> it.contains(doubled.text()));
    assertThat(hub.fleet().status().orElseThrow().members()).allMatch(it -> it.state() == State.OK);

    hub.kill();
    hub.setClockOffset(Duration.ofDays(2));
    hub.start();
    assertThat(account(hub, "hub-a").warnings())
        .extracting(Warning::cause)
        .containsExactly("unique_index");
    hub.fleet().acknowledge("hub-a", account(hub, "hub-a").ids());
    assertThat(hub.replication().warnings()).isEmpty();
  }

  @Test
  void givenARestoredHub_whenTheOtherHubSendsItOlderReports_thenItSoonHasTheCurrentOnes() {
    SimulatedDisk.Copy copy = otherHub.disk().copy();
    fleet.run(Duration.ofMinutes(30));
    otherHub.kill();
    fleet.run(Duration.ofMinutes(2));
    lose(hub);
    otherHub.disk().restore(copy);

    otherHub.start();
    fleet.run(Duration.ofSeconds(45));

    assertThat(account(otherHub, "hub-a").entries()).hasSize(1);
    assertThat(row(otherHub, "hub-a").findings()).isEmpty();
  }
}
