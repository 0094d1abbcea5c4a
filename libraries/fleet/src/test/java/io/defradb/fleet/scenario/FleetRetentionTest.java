package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.READING;
import static io.defradb.replication.testing.RetentionNodes.create;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentSummary;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.db.json.JsonDocuments;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.reader.WrittenDocuments;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.testing.RetentionNodes;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The members of a simulated fleet follow the retention rules of its description. */
@Tag("slow")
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
    fleet.joinHub("hub-b");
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
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 10s, confirmations: 1}");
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
  void
      givenAHubThatHasForgottenADocument_whenAnotherDeviceCausesItsReturn_thenThatDeviceCannotReadIt() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
            + "retention: [{collection: Reading, role: hub, evictAfter: 10s, connector: lake, acceptLimits: true}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember pump = fleet.join("pump", "device", Map.of());
    SimulatedMember other = fleet.join("other", "device", Map.of());
    DocId docId = create(pump, "secret");
    fleet.await("the hub has it", () -> !names(fleet.hub).isEmpty());
    RetentionNodes.deliver(fleet.hub, READING);
    fleet.await("the hub has evicted", () -> names(fleet.hub).isEmpty());
    create(other, "own");
    PushLog own = other.pushLog(other.replica().tips().keySet().iterator().next(), READING);

    other.repeat(
        new PushLog(docId, own.cid(), own.collectionId(), other.id(), own.block()), fleet.hub.id());
    fleet.await("it has returned from the pump", () -> names(fleet.hub).contains("secret"));
    other.kill();
    other.start();
    fleet.run(Duration.ofMinutes(1));

    assertThat(names(other)).containsExactly("own");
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

  @Test
  void givenTheDefault_thenADeviceEvictsOnlyWhatBothListedHubsHave() {
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 10s}");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "a");
    fleet.run(Duration.ofMinutes(1));
    assertThat(names(device)).containsExactly("a");
    assertThat(device.retention().summaries().get(0).awaitedKeeper()).contains("hub-b");

    SimulatedMember hubB = fleet.joinHub("hub-b");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    hubB.kill();
    create(device, "b");
    fleet.run(Duration.ofMinutes(1));
    fleet.hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofMinutes(1));
    assertThat(names(device)).containsExactly("b");
    assertThat(device.replication().account().entries()).isEmpty();

    SimulatedFleet.apply(
        fleet.hub,
        YAML.replace(", {name: hub-b}", "")
            + "retention: [{collection: Reading, evictAfter: 10s}]");
    fleet.await("one hub is enough", () -> names(device).isEmpty());
  }

  @Test
  void givenOneConfirmation_whenThatHubIsRevoked_thenTheDeviceNamesWhatOnlyItHad() {
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 10s, confirmations: 1}");
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "on both hubs");
    fleet.await("it has evicted", () -> names(device).isEmpty() && names(hubB).size() == 1);
    hubB.fleet().importKey(fleet.hub.fleet().exportKey());
    hubB.kill();
    DocId lost = create(device, "on one hub");
    fleet.await("it has evicted", () -> names(device).isEmpty());

    fleet.hub.kill();
    hubB.start();
    hubB.fleet().revoke("hub-a", true, Confirmation.REQUIRED_IF_KNOWN);

    var expected = List.of(AccountEntry.of(Reason.KEEPER_LOST, READING, 1, List.of(lost)));
    fleet.await("it knows", () -> device.replication().account().entries().equals(expected));
  }

  @Test
  void givenAFlowThatOnlyGoesUp_whenAnInheritedDocumentIsEvicted_thenItReturnsByFilter() {
    String yaml =
        YAML.replace("name: String", "name: String @key n: Int")
            + "retention: [{collection: Reading, evictAfter: 1m, confirmations: 1}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember old = fleet.join("pump", "device", Map.of());
    DocId docId = create(old, "a");
    old.replica().update(READING, docId, "{\"n\":1}");
    old.replica().update(READING, docId, "{\"n\":2}");
    create(fleet.join("other", "device", Map.of()), "of another device");
    fleet.await("the hub has both", () -> names(fleet.hub).size() == 2);
    SimulatedMember device = fleet.replace(fleet.hub, old);
    fleet.await("it has joined", () -> device.joined().isDone());
    fleet.await("it has inherited", () -> names(device).equals(List.of("a")));
    fleet.await("it has evicted", () -> names(device).isEmpty());

    CompletableFuture<Long> back =
        device.replication().syncMatching(READING, "{}").toCompletableFuture();
    fleet.await("the sync has ended", back::isDone);

    assertThat(back.join()).isEqualTo(1);
    assertThat(readings(device)).singleElement().matches(it -> it.get("n").asInt() == 2);
  }

  @Test
  void givenAFlowThatOnlyGoesUp_whenAHubIsDown_thenOwnDocumentsReturnByFilterFromTheOther() {
    String yaml =
        YAML.replace("name: String", "name: String @key n: Int")
            + "retention: [{collection: Reading, evictAfter: 10s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    for (String name : List.of("a", "b", "c")) {
      device
          .replica()
          .create(READING, "{\"name\":\"" + name + "\",\"n\":1}", EncryptionChoice.NONE);
    }
    fleet.hub.replica().create(READING, "{\"name\":\"of the hub\",\"n\":1}", EncryptionChoice.NONE);
    fleet.await("it has evicted", () -> names(device).isEmpty());

    for (SimulatedMember down : List.of(fleet.hub, hubB)) {
      down.kill();
      String wanted = down == hubB ? "{\"name\":{\"_ne\":\"c\"}}" : "{\"name\":{\"_eq\":\"a\"}}";
      CompletableFuture<Long> count = device.replication().syncMatching(READING, wanted);
      fleet.await("the sync has ended", count::isDone);
      assertThat(names(device)).hasSize(count.join().intValue());
      down.start();
    }
    assertThat(names(device)).containsExactly("a", "b");
  }

  @Test
  void givenEvictedDocumentsThatHaveLeftTheFilterOfTheirFlow_whenFetchedByFilter_thenTheyReturn() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
                .replace("name: String", "name: String n: Int")
                .replace("direction: up", "direction: both, filter: \"n = 0\"")
            + "retention: [{collection: Reading, evictAfter: 1m}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    fleet.hub.replica().update(READING, open(fleet.hub, "never sent"), "{\"n\":1}");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    List<DocId> docIds =
        Stream.of("by device", "by hub", "changed later", "other", "open")
            .map(name -> open(fleet.hub, name))
            .toList();
    fleet.await("the device has them", () -> names(device).size() == 5);
    device.replica().update(READING, docIds.get(0), "{\"n\":1}");
    fleet.hub.replica().update(READING, docIds.get(1), "{\"n\":1}");
    device.replica().update(READING, docIds.get(2), "{\"n\":1}");
    device.replica().update(READING, docIds.get(3), "{\"n\":2}");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    fleet.hub.replica().update(READING, docIds.get(2), "{\"name\":\"hidden\"}");

    assertThat(fetch(fleet, device, "{\"n\":{\"_eq\":1}}")).isCompletedWithValue(3L);
    assertThat(names(device)).containsExactly("by device", "by hub", "changed later");
    assertThat(fetch(fleet, device, "{\"n\":{\"_eq\":0}}")).isCompletedWithValue(1L);
    assertThat(fetch(fleet, device, "{}")).isCompletedWithValue(5L);
  }

  private static DocId open(SimulatedMember node, String name) {
    DocId docId = create(node, name);
    node.replica().update(READING, docId, "{\"n\":0}");
    return docId;
  }

  private static CompletableFuture<Long> fetch(
      SimulatedFleet fleet, SimulatedMember device, String filter) {
    CompletableFuture<Long> count = device.replication().syncMatching(READING, filter);
    fleet.await("the sync has ended", count::isDone);
    return count;
  }

  @Test
  void givenARestoredHub_whenFetchedByFilter_thenTheLossIsAnErrorUntilItIsAcknowledged() {
    String yaml =
        YAML.replace(", {name: hub-b}", "") + "retention: [{collection: Reading, evictAfter: 10s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "kept");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    var backup = fleet.hub.disk().copy();
    DocId lost = create(device, "lost");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();

    assertThatThrownBy(fetch(fleet, device, "{}")::join)
        .hasMessageContainingAll("keeper_lost", lost.text(), "acknowledge");
    assertThat(names(device)).containsExactly("kept");

    device.replication().acknowledge(null, null);
    assertThat(fetch(fleet, device, "{}")).isCompletedWithValue(1L);
  }

  @Test
  void givenALostDocument_whenAFetchByFilterFailsForIt_thenTheOthersArrive() {
    String yaml =
        YAML.replace(", {name: hub-b}", "") + "retention: [{collection: Reading, evictAfter: 2m}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    List<DocId> docIds = List.of(create(device, "released"), create(device, "lost"));
    fleet.await("the hub has both", () -> names(fleet.hub).size() == 2);
    var backup = fleet.hub.disk().copy();
    docIds.forEach(it -> device.replica().update(READING, it, "{\"name\":\"changed\"}"));
    fleet.await("it has evicted", () -> names(device).isEmpty());
    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();
    fleet.await("it knows", () -> !device.replication().account().entries().isEmpty());
    var release = device.replication().sync(READING, List.of(docIds.get(0).text()), null);
    fleet.await("the request has failed", release.toCompletableFuture()::isDone);

    assertThat(fetch(fleet, device, "{}")).isCompletedExceptionally();

    assertThat(names(device)).containsExactly("released");
  }

  @Test
  void givenOneConfirmation_whenAHubIsDown_thenAFetchByFilterFailsOnlyIfTheOtherLacksDocuments() {
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 10s, confirmations: 1}");
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(device, "on both hubs");
    fleet.await("it has evicted", () -> names(device).isEmpty() && names(hubB).size() == 1);
    hubB.kill();
    assertThat(fetch(fleet, device, "{}")).isCompletedWithValue(1L);
    DocId docId = create(device, "on one hub");
    fleet.await("it has evicted", () -> names(device).size() == 1);
    fleet.hub.kill();
    hubB.start();
    fleet.run(Duration.ofMinutes(1));

    assertThatThrownBy(fetch(fleet, device, "{}")::join)
        .hasMessageContainingAll("keeper_unreachable", docId.text());

    fleet.hub.start();
    assertThat(fetch(fleet, device, "{}")).isCompletedWithValue(2L);
  }

  @Test
  void givenAValueThatTheHubHasWrittenAlike_thenTheDocumentStillReturnsToADeviceThatOnlySends() {
    SimulatedFleet fleet = fleet("- {collection: Reading, evictAfter: 30s, confirmations: 1}");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId docId = create(device, "a");
    fleet.await("the hub has it", () -> !names(fleet.hub).isEmpty());
    List.of(fleet.hub, device)
        .forEach(it -> it.replica().update(READING, docId, "{\"name\":\"b\"}"));
    fleet.await("it has evicted", () -> names(device).isEmpty());

    CompletableFuture<Long> count = device.replication().syncMatching(READING, "{}");
    fleet.await("the sync has ended", count::isDone);

    assertThat(count).isCompletedWithValue(1L);
    assertThat(names(device)).containsExactly("b");
  }

  @Test
  void givenEvictedDocumentsOutsideTheFlows_whenTheHubIsRestored_thenOnlyTheLostOneIsReported() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
                .replace("name: String", "name: String n: Int")
                .replace("direction: up", "direction: both, filter: \"n = 0\"")
            + "retention: [{collection: Reading, evictAfter: 30s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId kept = open(fleet.hub, "kept");
    DocId lost = open(fleet.hub, "lost");
    fleet.await("the device has both", () -> names(device).size() == 2);
    fleet.hub.replica().update(READING, kept, "{\"name\":\"by the hub\"}");
    device.replica().update(READING, kept, "{\"name\":\"concurrently\"}");
    fleet.run(Duration.ofSeconds(2));
    var backup = fleet.hub.disk().copy();
    device.replica().update(READING, lost, "{\"name\":\"by the device\"}");
    fleet.await("the hub has the write", () -> names(fleet.hub).contains("by the device"));
    fleet.hub.replica().update(READING, lost, "{\"name\":\"above it\"}");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    SimulatedFleet.apply(fleet.hub, yaml.replace("n = 0", "n = 1"));
    fleet.run(Duration.ofSeconds(10));

    device.kill();
    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();
    SimulatedFleet.apply(fleet.hub, yaml.replace("n = 0", "n = 1"));
    device.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(device.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.KEEPER_LOST, READING, 1, List.of(lost)));
  }

  @Test
  void givenAMoveToAnotherGroup_thenOnlyWhatTheNewHubLosesIsReported() {
    String yaml =
        YAML.replace("{name: hub-b}]", "{name: hub-b, group: far}]\ngroups: {far: {region: far}}")
                .replace("name: String", "name: String @key")
            + "retention: [{collection: Reading, evictAfter: 10s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember hubB = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of("region", "near"));
    create(device, "before");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    var backup = hubB.disk().copy();

    var change = new MemberChange("pump", "", Map.of("region", "far"), Set.of());
    fleet.hub.fleet().change(change, Confirmation.GIVEN);
    fleet.run(Duration.ofMinutes(2));

    assertThat(device.replication().account().entries()).isEmpty();
    var request = new FleetCheck.Request(List.of("pump"), Map.of(), List.of(), false, 20);
    CompletableFuture<FleetCheck> check = fleet.hub.fleet().check(request).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).isEqualTo(FleetCheck.Result.EQUAL);

    assertThatThrownBy(fetch(fleet, device, "{}")::join).hasMessageContaining("former group");

    DocId lost = create(device, "afterwards");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    hubB.kill();
    hubB.disk().restore(backup);
    hubB.start();
    var expected = List.of(AccountEntry.of(Reason.KEEPER_LOST, READING, 1, List.of(lost)));
    fleet.await("it knows", () -> device.replication().account().entries().equals(expected));
  }

  @Test
  void givenEvictedCopiesOutsideANarrowedFlow_whenAHubIsRevoked_thenNoLossIsReported() {
    String yaml =
        YAML.replace("direction: up", "direction: down, filter: \"name = a\"")
            + "retention: [{collection: Reading, evictAfter: 10s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    create(fleet.hub, "a");
    fleet.await(
        "it has evicted", () -> device.retention().summaries().get(0).evictedDocuments() == 1);
    SimulatedFleet.apply(fleet.hub, yaml.replace("name = a", "name = b"));
    fleet.run(Duration.ofSeconds(30));

    fleet.hub.fleet().revoke("hub-b", true, Confirmation.REQUIRED_IF_KNOWN);
    fleet.run(Duration.ofMinutes(2));

    assertThat(device.replication().account().entries()).isEmpty();
  }

  @Test
  void
      givenAFlowDownThatHasEnded_whenADocumentOfTheHubIsRequested_thenOnlyItStaysAwayWithTheCause() {
    String up =
        YAML.replace(", {name: hub-b}", "") + "retention: [{collection: Reading, evictAfter: 30s}]";
    var fleet = new SimulatedFleet(1, up.replace("direction: up", "direction: both"), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId foreign = create(fleet.hub, "foreign");
    fleet.await("the device has it", () -> !names(device).isEmpty());
    device.replica().update(READING, foreign, "{\"name\":\"changed\"}");
    List<DocId> own = IntStream.range(0, 300).mapToObj(i -> create(device, "own " + i)).toList();
    assertThat(own.stream().filter(it -> it.compareTo(foreign) < 0))
        .as("a page follows that of the foreign document")
        .hasSizeLessThan(WrittenDocuments.DOCUMENTS_MAX);
    fleet.await("it has evicted", () -> names(device).isEmpty());
    SimulatedFleet.apply(fleet.hub, up);
    fleet.run(Duration.ofSeconds(30));

    CompletableFuture<Long> count = device.replication().syncMatching(READING, "{}");
    fleet.await("the sync has ended", count::isDone);

    assertThatThrownBy(count::join)
        .hasMessageContainingAll("only while a flow sends the document down", foreign.text());
    assertThat(names(device)).hasSameSizeAs(own).doesNotContain("changed");

    SimulatedFleet.apply(fleet.hub, up.replace("direction: up", "direction: both"));
    fleet.run(Duration.ofSeconds(30));
    var unused = device.replication().sync(READING, List.of(foreign.text()), null);
    fleet.await("it has returned", () -> names(device).contains("changed"));
  }

  @Test
  void givenAnEvictedDocumentThatANewFilterHides_whenFetchedByFilter_thenTheErrorNamesTheFlow() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
                .replace("name: String", "name: String n: Int")
                .replace("direction: up", "direction: both, filter: \"n = 0\"")
            + "retention: [{collection: Reading, evictAfter: 30s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId hidden = open(fleet.hub, "hidden");
    fleet.await("the device has it", () -> !names(device).isEmpty());
    device.replica().update(READING, hidden, "{\"name\":\"changed\"}");
    fleet.await("it has evicted", () -> names(device).isEmpty());
    SimulatedFleet.apply(fleet.hub, yaml.replace("n = 0", "n = 1"));
    fleet.run(Duration.ofSeconds(30));
    fleet.hub.replica().update(READING, hidden, "{\"name\":\"later\"}");

    assertThatThrownBy(fetch(fleet, device, "{}")::join)
        .hasMessageContainingAll("only while a flow sends the document down", hidden.text());
  }

  @ParameterizedTest
  @CsvSource({
    "'both, filter: \"name != received\"', 5",
    "'both, filter: \"name != received\"', 60",
    "up, 60"
  })
  void givenAReceivedDocumentThatNewFlowsHide_whenFetchedByFilter_thenTheErrorNamesTheFlow(
      String narrower, int secondsBefore) {
    String yaml =
        YAML.replace(", {name: hub-b}", "").replace("direction: up", "direction: both")
            + "retention: [{collection: Reading, evictAfter: 30s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId hidden = create(fleet.hub, "received");
    create(device, "own");
    create(device, "other");
    fleet.await("the device has all", () -> names(device).size() == 3);
    fleet.run(Duration.ofSeconds(secondsBefore));
    SimulatedFleet.apply(fleet.hub, yaml.replace("both", narrower));
    fleet.run(Duration.ofMinutes(1));
    assertThat(names(device)).isEmpty();
    String filter = "{\"name\":{\"_ne\":\"other\"}}";

    assertThatThrownBy(fetch(fleet, device, filter)::join)
        .hasMessageContainingAll("only while a flow sends the document down", hidden.text());
    assertThat(names(device)).containsExactly("own");

    SimulatedFleet.apply(fleet.hub, yaml.replace("both", "both, filter: \"name != x\""));
    fleet.run(Duration.ofSeconds(30));
    assertThat(fetch(fleet, device, filter)).isCompletedWithValue(2L);
    assertThat(names(device)).containsExactly("own", "received");
  }

  @ParameterizedTest
  @ValueSource(strings = {"down", "down, filter: \"name != x\""})
  void givenAListedChange_whenTheHubEvictsItBeforeItIsFetched_thenTheDeviceReportsIt(String flow) {
    String yaml = YAML.replace(", {name: hub-b}", "").replace("n: up", "n: " + flow);
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId docId = create(fleet.hub, "old");
    fleet.await("the device has it", () -> !names(device).isEmpty());
    fleet.run(Duration.ofSeconds(10));
    fleet.network.delay(Duration.ofSeconds(2), Duration.ofSeconds(2));
    fleet.hub.replica().update(READING, docId, "{\"name\":\"new\"}");
    fleet.run(Duration.ofSeconds(1)); // the hub has synced its log, and its list is on the way

    RetentionNodes.deliver(fleet.hub, READING);
    fleet.hub.retention().set(READING, RetentionNodes.afterKafka(Duration.ZERO, 0, 0));
    fleet.run(Duration.ofMinutes(2));

    assertThat(names(fleet.hub)).isEmpty();
    assertThat(names(device)).containsExactly("old");
    assertThat(device.replication().warnings().toString()).contains("could not find");
    assertThat(device.replication().account().entries())
        .extracting(AccountEntry::reason, AccountEntry::samples)
        .containsExactly(tuple("sender_evicted", List.of(docId.text())));
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.FAILING);
    device.replication().acknowledge(null, null);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
  }

  @Test
  void givenOwnCommitsAboveHiddenOnes_whenRequestedWithoutAMarker_thenTheErrorNamesTheFlow() {
    String up =
        YAML.replace(", {name: hub-b}", "") + "retention: [{collection: Reading, evictAfter: 1h}]";
    var fleet = new SimulatedFleet(1, up.replace("direction: up", "direction: both"), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId foreign = create(fleet.hub, "foreign");
    fleet.await("the device has it", () -> !names(device).isEmpty());
    device.replica().update(READING, foreign, "{\"name\":\"changed\"}");
    SimulatedFleet.apply(fleet.hub, up);
    fleet.run(Duration.ofSeconds(30));
    device.retention().truncate(READING, Principal.NODE, true);
    fleet.run(Duration.ofSeconds(5));

    var request =
        device.replication().sync(READING, List.of(foreign.text()), null).toCompletableFuture();
    fleet.await("the request has ended", request::isDone);

    assertThatThrownBy(request::join).hasMessageContaining("a flow sends the document down");
  }

  @Test
  void
      givenACutDocumentThatHasLeftItsFilter_whenTheHubChangedItMeanwhile_thenItsSummaryHasBothChanges() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
                .replace("name: String", "name: String n: Int")
                .replace("direction: up", "direction: both, filter: \"name = a\"")
            + "retention: [{collection: Reading, keepHistory: 3}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId docId = create(device, "a");
    IntStream.range(0, 10)
        .forEach(i -> device.replica().update(READING, docId, "{\"n\":" + i + "}"));
    fleet.await("it has cut", () -> device.retention().summaries().get(0).cutCommits() > 0);
    device.replica().update(READING, docId, "{\"name\":\"b\"}");
    fleet.hub.replica().update(READING, docId, "{\"n\":50}");
    fleet.await(
        "both have both",
        () -> List.of(device, fleet.hub).stream().allMatch(it -> it.replica().tips().size() == 2));
    List<Cid> heads = List.copyOf(fleet.hub.replica().tips().keySet());
    device.replica().update(READING, docId, "{\"n\":99}"); // it is withheld

    var summary =
        new KeeperClient(fleet.hub.host())
            .send(
                device.addresses(),
                new KeeperRequest.Summary(
                    device.replica().collectionId(READING),
                    new SummaryRequest(docId, false, Long.MAX_VALUE, heads)))
            .thenApply(DocumentSummary::read)
            .toCompletableFuture();
    fleet.await("the device has responded", summary::isDone);

    assertThat(summary.join().heads()).hasSameElementsAs(heads);
  }

  @Test
  void givenAUsedDocumentThatIsEvicted_whenItIsRequestedAgain_thenItReturns() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
                .replace("direction: up", "direction: down, documents: used")
            + "retention: [{collection: Reading, evictAfter: 30s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId docId = create(fleet.hub, "manual");
    fleet.await("it is fetched", () -> isFound(device, docId));
    fleet.await("it is evicted", () -> names(device).isEmpty());
    fleet.run(Duration.ofMinutes(2));
    assertThat(names(device)).isEmpty();

    assertThat(isFound(device, docId)).isFalse();

    fleet.await("it has returned", () -> !names(device).isEmpty());
  }

  @Test
  void givenARequestThatAPushHasFulfilled_whenItIsRepeatedAfterAnEviction_thenTheDocumentReturns() {
    String yaml =
        YAML.replace(", {name: hub-b}", "")
                .replace(
                    "direction: up",
                    "direction: down, documents: used, filter: 'name = ${label.book}'")
            + "retention: [{collection: Reading, evictAfter: 5s}]";
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of("book", "manual"));
    DocId docId = create(fleet.hub, "draft");
    assertThat(isFound(device, docId)).isFalse();
    fleet.run(Duration.ofSeconds(5));
    fleet.hub.replica().update(READING, docId, "{\"name\":\"manual\"}");
    fleet.await("it is pushed", () -> !names(device).isEmpty());
    fleet.await("it is evicted", () -> names(device).isEmpty());

    assertThat(isFound(device, docId)).isFalse();

    fleet.run(Duration.ofSeconds(1));
    assertThat(names(device)).hasSize(1);
  }

  @Test
  void givenACutDocumentOfFormerLabels_whenAnOldCommitIsRepeated_thenItIsNotMergedAgain() {
    String yaml =
        """
        name: plants
        hubs: [{name: hub-a}]
        schema: "type Reading { name: String note: String }"
        flows: [{collection: Reading, direction: both, filter: 'name = ${label.book}'}]
        retention: [{collection: Reading, keepHistory: 1}]
        """;
    var fleet = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of("book", "manual"));
    DocId docId = create(device, "manual");
    device.replica().update(READING, docId, "{\"note\":\"first\"}");
    device.replica().update(READING, docId, "{\"note\":\"second\"}");
    Cid head =
        device
            .replica()
            .database()
            .read(it -> it.commits().compositeHeads(docId))
            .orElseThrow()
            .get(0);
    var old = device.pushLog(head, READING);
    fleet.run(Duration.ofSeconds(10));
    for (int i = 0; i < 6; i++) {
      fleet.hub.replica().update(READING, docId, "{\"note\":\"" + i + "\"}");
    }
    fleet.run(Duration.ofMinutes(1));
    assertThat(device.replica().log(0)).noneMatch(entry -> head.equals(entry.cid()));
    fleet
        .hub
        .fleet()
        .change(
            new MemberChange("pump", "", Map.of("book", "other"), Set.of()), Confirmation.GIVEN);
    fleet.run(Duration.ofSeconds(3));
    long before = device.replica().database().read(it -> it.log().newestSeq());

    fleet.hub.repeat(old, device.id());
    fleet.run(Duration.ofSeconds(10));

    assertThat(device.replica().log(before)).isEmpty();
  }

  private static boolean isFound(SimulatedMember node, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return new JsonDocuments(
              transaction, Principal.ANONYMOUS, transaction.catalog().requireByName(READING))
          .get(docId.text(), false)
          .isPresent();
    }
  }

  @Test
  void givenATypeThatDevicesEvict_thenItGetsAKeyOnlyAfterItsDocumentsHaveReturned() {
    String single = YAML.replace(", {name: hub-b}", "");
    String rule = "retention: [{collection: Reading, evictAfter: 10s}]";
    String keyed = single.replace("name: String", "name: String @key n: Int");
    var fleet =
        new SimulatedFleet(1, single.replace("name: String", "name: String n: Int") + rule, true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    device.replica().create(READING, "{\"name\":\"a\",\"n\":1}", EncryptionChoice.NONE);
    fleet.await("it has evicted", () -> names(device).isEmpty());
    assertThatThrownBy(() -> SimulatedFleet.apply(fleet.hub, keyed + rule))
        .hasMessageContaining("cannot get a @key");

    SimulatedFleet.apply(fleet.hub, keyed.replace(" @key", ""));
    SimulatedFleet.apply(fleet.hub, keyed + rule);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.FAILING);
    assertThat(SimulatedFleet.find(fleet.hub, "pump").orElseThrow().report().descriptionError())
        .contains("cannot see evicted documents");

    var unused = device.replication().syncMatching(READING, "{}");
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
    fleet.run(Duration.ofMinutes(65));
    assertThat(names(device)).as("its marker would not protect its key").containsExactly("a");
  }
}
