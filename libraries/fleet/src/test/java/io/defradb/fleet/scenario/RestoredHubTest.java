package io.defradb.fleet.scenario;

import static io.defradb.fleet.testing.SimulatedFleet.apply;
import static io.defradb.replication.testing.RetentionNodes.READING;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static io.defradb.replication.testing.RetentionNodes.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.acp.StaffPolicy;
import io.defradb.db.DocumentSummary;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.db.feed.FeedState;
import io.defradb.db.log.LogEntry;
import io.defradb.db.merge.Replica;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.summary.CounterSum;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedStaff;
import io.defradb.storage.KeyValueStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A hub that was restored from an older copy agrees with its devices again. */
@Tag("slow")
class RestoredHubTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Reading { name: String @key site: String note: String total: Int @crdt(type: pncounter) }
      roles:
        meter: {write: [Reading]}
        panel: {read: [Reading]}
      flows:
        - {collection: Reading, role: meter, direction: up, filter: "site = ${label.site}"}
        - {collection: Reading, role: panel, direction: down}
      retention:
        - {collection: Reading, role: meter, keepHistory: 3}
        - {collection: Reading, role: panel, labels: {disk: small}, keepHistory: 3}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;

  private static DocId create(SimulatedMember node) {
    return node.replica()
        .create(READING, "{\"name\":\"m\",\"site\":\"north\",\"total\":7}", EncryptionChoice.NONE);
  }

  /** Creates a reading whose total is in the unsigned commit that every importer writes alike. */
  private static DocId importReading(SimulatedMember node) {
    try (Transaction transaction = node.replica().database().begin(false)) {
      var reading = transaction.catalog().requireByName(READING);
      var values = Replica.parse(reading, "{\"name\":\"m\",\"site\":\"north\",\"total\":7}");
      DocId docId =
          transaction
              .writer(Principal.ANONYMOUS)
              .forImports()
              .create(reading, values, EncryptionChoice.NONE);
      transaction.commit();
      return docId;
    }
  }

  private void change(SimulatedMember node, DocId docId, String json, int times) {
    for (int i = 0; i < times; i++) {
      node.replica().update(READING, docId, json.formatted(i));
    }
    fleet.run(Duration.ofSeconds(20));
  }

  private void restore(SimulatedDisk.Copy copy) {
    restore(hub, copy);
  }

  private static void restore(SimulatedMember node, SimulatedDisk.Copy copy) {
    if (node.isRunning()) {
      node.kill();
    }
    node.disk().restore(copy);
    node.start();
  }

  /** Replaces the flows with one that no member has, because the default flow has everything. */
  private static String withoutFlows(String yaml) {
    return yaml.substring(0, yaml.indexOf("flows:"))
        + (yaml.contains("roles:") ? "" : "roles: {device: {}, other: {read: [Reading]}}\n")
        + "flows: [{collection: Reading, role: %s, direction: down}]"
            .formatted(yaml.contains("roles:") ? "panel" : "other");
  }

  private static List<FleetCheck.Result> check(SimulatedFleet fleet) {
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    return check.join().comparisons().stream().map(FleetCheck.Comparison::result).toList();
  }

  private static long cutCommits(SimulatedMember node) {
    return node.retention().summaries().get(0).cutCommits();
  }

  @Test
  void givenACutMeterThatTheHubLacksWholly_thenHubAndPanelsGetItsExactState() {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    SimulatedMember behind = fleet.join("behind", "panel", Map.of("disk", "small"));
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId docId = create(meter);
    change(meter, docId, "{\"total\":1,\"note\":\"%d\"}", 10);
    behind.kill();
    change(meter, docId, "{\"total\":1}", 30);
    assertThat(cutCommits(meter)).isGreaterThan(30);

    restore(copy);
    fleet.await("the hub has the total", () -> total(hub) == 47);
    behind.start();
    SimulatedMember added = fleet.join("added", "panel", Map.of());
    change(meter, docId, "{\"total\":1,\"note\":\"ALARM\"}", 1);

    List<SimulatedMember> all = List.of(meter, behind, added);
    fleet.await("all agree", () -> all.stream().allMatch(it -> readings(it).equals(readings(hub))));
    assertThat(total(hub)).isEqualTo(48);
    all.forEach(it -> fleet.awaitState(hub, it.name(), MemberStatus.State.OK));
  }

  @Test
  void givenWritesOfTheHubThatOnlyAPanelHas_thenTheyReturnByTheirSignatures() {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of());
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(hub, create(hub), "{\"total\":1,\"note\":\"%d\"}", 10);

    restore(copy);

    fleet.await("the hub has its writes", () -> total(hub) == 17);
    assertThat(readings(hub)).isEqualTo(readings(panel));
  }

  @ParameterizedTest
  @CsvSource({"both, label", "down, label", "both, flow", "down, flow", "both, end", "down, end"})
  void givenLostWritesThatHaveLeftTheFlowOfTheirOnlyHolder_thenTheyReturn(
      String direction, String changed) {
    String yaml =
        YAML.substring(0, YAML.indexOf("roles:"))
            + "flows: [{collection: Reading, direction: %s, filter: 'site = ${label.site}'}]"
                .formatted(direction);
    var sites = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = sites.join("pump", "device", Map.of("site", "north"));
    String json = "{\"name\":\"%s\",\"site\":\"north\",\"total\":1}";
    List<DocId> old =
        Stream.of("kept", "updated", "deleted")
            .map(it ->
                sites.hub.replica().create(READING, json.formatted(it), EncryptionChoice.NONE))
            .toList();
    sites.await("the device has them", () -> readings(device).size() == 3);
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    create(sites.hub);
    sites.hub.replica().update(READING, old.get(1), "{\"total\":2}");
    sites.hub.replica().delete(READING, old.get(2));
    var written = readings(sites.hub);
    sites.await("the device has the writes", () -> readings(device).equals(written));
    if (changed.equals("label")) {
      relabel(sites, "south");
    } else {
      SimulatedFleet.apply(sites.hub, yaml.replace("site = ${label.site}", "note = ${name}"));
    }
    sites.run(Duration.ofSeconds(30));
    assertThat(check(sites)).containsExactly(FleetCheck.Result.EQUAL);

    restore(sites.hub, copy);
    sites.run(Duration.ofMinutes(3));

    assertThat(readings(sites.hub)).isEqualTo(written);
    sites.awaitState(sites.hub, "pump", MemberStatus.State.OK);
  }

  @Test
  void givenADeletionThatItsHolderHasNeverPushed_whenTheHubDoesNotTakeItBack_thenItIsWithheld() {
    String yaml =
        YAML.substring(0, YAML.indexOf("roles:"))
            + "flows: [{collection: Reading, direction: both%s}]";
    var sites = new SimulatedFleet(1, yaml.formatted(""), true);
    SimulatedMember pump = sites.join("pump", "device", Map.of("site", "north"));
    SimulatedMember other = sites.join("other", "device", Map.of("site", "south"));
    SimulatedFleet.apply(sites.hub, yaml.formatted(", filter: 'site = ${label.site}'"));
    sites.run(Duration.ofSeconds(20)); // the pump's replicator is filtered from now on
    pump.stop();
    SimulatedFleet.apply(sites.hub, yaml.formatted(""));
    DocId docId = create(sites.hub);
    sites.await("the other device has the document", () -> readings(other).size() == 1);
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    other.replica().delete(READING, docId);
    sites.run(Duration.ofSeconds(20));
    other.stop();
    SimulatedFleet.apply(sites.hub, yaml.formatted(", filter: 'site = ${label.site}'"));
    pump.start();
    sites.await("the pump has the deletion", () -> readings(pump).equals(readings(sites.hub)));

    restore(sites.hub, copy);
    sites.run(Duration.ofMinutes(3));

    assertThat(readings(sites.hub)).isNotEqualTo(readings(pump));
    assertThat(pump.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.RETURN_REJECTED, READING, 1, List.of(docId)));
  }

  @Test
  void givenALostWriteAfterAMoveOutOfTheFlow_whenItsOnlyHolderHadOtherLabels_thenItReturns() {
    String yaml =
        YAML.substring(0, YAML.indexOf("roles:"))
            + "flows: [{collection: Reading, direction: both, filter: 'site = ${label.site}'}]";
    var sites = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = sites.join("pump", "device", Map.of("site", "north"));
    DocId docId =
        sites
            .hub
            .replica()
            .create(READING, "{\"name\":\"moved\",\"site\":\"north\"}", EncryptionChoice.NONE);
    sites.await("the device has it", () -> readings(device).size() == 1);
    sites.hub.replica().update(READING, docId, "{\"site\":\"south\"}");
    relabel(sites, "south");
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    sites.hub.replica().update(READING, docId, "{\"total\":2}");
    var written = readings(sites.hub);
    sites.await("the device has the write", () -> readings(device).equals(written));
    relabel(sites, "north");

    sites.hub.kill();
    sites.hub.disk().restore(copy);
    sites.hub.start();
    sites.run(Duration.ofMinutes(3));

    assertThat(readings(sites.hub)).isEqualTo(written);
    sites.awaitState(sites.hub, "pump", MemberStatus.State.OK);
  }

  private static void relabel(SimulatedFleet sites, String site) {
    var change = new MemberChange("pump", "", Map.of("site", site), Set.of());
    sites.hub.fleet().change(change, Confirmation.GIVEN);
    sites.run(Duration.ofSeconds(30));
  }

  @Test
  void givenAPanelThatHasCutTheLostWrites_thenItReturnsRegistersButSetsNoCounter() {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of("disk", "small"));
    DocId manual = hub.replica().create(READING, "{\"name\":\"manual\"}", EncryptionChoice.NONE);
    DocId counted = create(hub);
    fleet.run(Duration.ofSeconds(20));
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(hub, manual, "{\"note\":\"edition %d\"}", 20);
    change(hub, counted, "{\"total\":1}", 20);
    assertThat(cutCommits(panel)).isGreaterThan(25);

    restore(copy);

    fleet.await("the register has returned", () -> readings(hub).toString().contains("edition 19"));
    fleet.run(Duration.ofMinutes(2));
    assertThat(readings(hub).stream().mapToLong(it -> it.get("total").asLong()).sum()).isEqualTo(7);
    assertThat(panel.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.RETURN_REJECTED, READING, 1, List.of(counted)));
    fleet.awaitState(hub, "panel", MemberStatus.State.FAILING);
    assertThat(check(fleet)).containsExactly(FleetCheck.Result.DIFFERENT);

    SimulatedFleet.apply(
        hub, YAML.replace("{read: [Reading]}", "{read: [Reading], write: [Reading]}"));
    hub.kill();
    hub.start();
    fleet.await("they agree", () -> readings(hub).equals(readings(panel)));
    assertThat(hub.replication().account().entries()).isEmpty();
    fleet.awaitState(hub, "panel", MemberStatus.State.OK);
  }

  @Test
  void givenACutCounterThatOnlyAPanelHas_whenItsAuthorReturns_thenNothingStaysWithheld() {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of("disk", "small"));
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    DocId docId = create(meter);
    fleet.run(Duration.ofSeconds(20));
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(meter, docId, "{\"total\":1}", 20);
    meter.kill();
    restore(copy);
    fleet.await("it is withheld", () -> !panel.replication().account().entries().isEmpty());

    meter.start();

    fleet.await("it is delivered", () -> panel.replication().account().entries().isEmpty());
    assertThat(total(hub)).isEqualTo(27).isEqualTo(total(panel));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kept", "narrowed", "ended"})
  void givenUnsignedWritesThatOnlyAReaderHas_thenTheyAreWithheldUntilTheHubHasThem(String flow) {
    String yaml =
        YAML.substring(0, YAML.indexOf("roles:"))
            + "flows: [{collection: Reading, direction: down}]";
    var sites = new SimulatedFleet(1, yaml, true);
    SimulatedMember panel = sites.join("panel", "device", Map.of());
    sites.run(Duration.ofSeconds(10));
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    sites.hub.kill();
    sites.hub.removeSignatures();
    sites.hub.start();
    DocId docId = create(sites.hub);
    sites.await("the panel has it", () -> readings(panel).size() == 1);
    if (!flow.equals("kept")) {
      SimulatedFleet.apply(
          sites.hub,
          flow.equals("ended")
              ? withoutFlows(yaml)
              : yaml.replace("down}", "down, filter: 'site = ${name}'}"));
    }
    sites.run(Duration.ofSeconds(30));
    assertThat(check(sites)).containsExactly(FleetCheck.Result.EQUAL);
    sites.hub.kill();
    SimulatedDisk.Copy newer = sites.hub.disk().copy();

    restore(sites.hub, copy);

    sites.run(Duration.ofMinutes(1));
    sites.awaitState(sites.hub, "panel", MemberStatus.State.FAILING);
    assertThat(panel.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.RETURN_REJECTED, READING, 1, List.of(docId)));
    assertThat(check(sites)).containsExactly(FleetCheck.Result.DIFFERENT);
    assertThat(readings(sites.hub)).isEmpty();
    restore(sites.hub, newer);
    sites.run(Duration.ofMinutes(2));
    assertThat(panel.replication().account().entries()).isEmpty();
  }

  @Test
  void givenLostWritesOfADeviceWhoseFlowHasEnded_thenTheyAreWithheld() {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId docId = create(meter);
    fleet.await("the hub has it", () -> total(hub) == 7);
    fleet.run(Duration.ofSeconds(20));
    SimulatedFleet.apply(hub, withoutFlows(YAML));
    fleet.run(Duration.ofSeconds(30));
    assertThat(meter.replication().account().entries()).isEmpty();

    restore(copy);
    fleet.run(Duration.ofMinutes(2));

    assertThat(readings(hub)).isEmpty();
    assertThat(meter.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.NO_FLOW, READING, 1, List.of(docId)));
  }

  @Test
  void givenLostWritesOfAnEndedFlow_whenAnotherFlowUpBegins_thenTheyAreWithheld() {
    String ended =
        "name: plants\nhubs: [{name: hub-a}]\nschema: 'type Reading { name: String site: String total: Int }'\n"
            + "flows: [{collection: Reading, direction: down}]";
    var sites = new SimulatedFleet(1, ended.replace("down", "up"), true);
    SimulatedMember device = sites.join("pump", "device", Map.of());
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    DocId docId = create(device);
    sites.run(Duration.ofSeconds(20));
    SimulatedFleet.apply(sites.hub, ended);
    sites.run(Duration.ofSeconds(30));
    sites.network.delay(Duration.ofSeconds(1), Duration.ofSeconds(1));
    SimulatedFleet.apply(
        sites.hub,
        ended
            .replace("Int }", "Int } type Alarm { n: Int }")
            .replace("down}", "down}, {collection: Alarm, direction: up}"));
    sites.await("the device has the flow", () -> device.replica().state().containsKey("Alarm"));

    restore(sites.hub, copy);
    sites.run(Duration.ofMinutes(2));

    assertThat(readings(sites.hub)).isEmpty();
    assertThat(device.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.NO_FLOW, READING, 1, List.of(docId)));
  }

  @ParameterizedTest
  @CsvSource({"up, flow", "up, filter", "down, flow", "down, filter", "both, flow", "both, filter"})
  void givenAFlowThatBeganAndEndedAfterTheBackup_thenItsDocumentsReturnOrAreWithheld(
      String direction, String added) {
    String wide =
        YAML.substring(0, YAML.indexOf("roles:"))
            + "flows: [{collection: Reading, direction: %s}]".formatted(direction);
    String narrow =
        added.equals("flow")
            ? withoutFlows(wide)
            : wide.replace(direction + "}", direction + ", filter: 'site = ${name}'}");
    var sites = new SimulatedFleet(1, narrow, true);
    SimulatedMember device = sites.join("pump", "device", Map.of());
    sites.hub.replica().create(READING, "{\"name\":\"older\"}", EncryptionChoice.NONE);
    sites.run(Duration.ofSeconds(30));
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    SimulatedFleet.apply(sites.hub, wide);
    sites.run(Duration.ofSeconds(30));
    DocId docId = create(direction.equals("up") ? device : sites.hub);
    sites.run(Duration.ofSeconds(40));
    SimulatedFleet.apply(sites.hub, narrow);
    sites.run(Duration.ofSeconds(40));
    assertThat(readings(sites.hub)).hasSize(2);

    restore(sites.hub, copy);
    sites.run(Duration.ofMinutes(5));

    if (direction.equals("up")) {
      Reason reason = added.equals("flow") ? Reason.NO_FLOW : Reason.OUTSIDE_FILTER;
      assertThat(device.replication().account().entries())
          .containsExactly(AccountEntry.of(reason, READING, 1, List.of(docId)));
    } else {
      assertThat(readings(sites.hub)).hasSize(2);
      assertThat(check(sites)).containsExactly(FleetCheck.Result.EQUAL);
      sites.awaitState(sites.hub, "pump", MemberStatus.State.OK);
    }
  }

  @Test
  void givenACutDocumentOutsideTheFilterOfItsDevice_thenItsSummaryIsRejected() {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "south"));
    meter.kill();
    meter.ignoreOwnRights();
    meter.start();
    fleet.run(Duration.ofSeconds(10));
    var dropping = Set.of(RetentionPolicy.Option.DROP_UNCONFIRMED);
    meter
        .retention()
        .set(READING, new RetentionPolicy(null, "", 0, 1, null, List.of(), 0, "", dropping));
    DocId docId = create(meter);
    change(meter, docId, "{\"total\":1}", 10);
    assertThat(cutCommits(meter)).isPositive();
    List<String> heads = meter.replica().tips().keySet().stream().map(Cid::toString).toList();

    var fetched =
        hub.replication()
            .fetch(
                meter.asTarget(false).peer(),
                READING,
                List.of(new DocumentHeads(docId.text(), heads, List.of())),
                Principal.ANONYMOUS)
            .toCompletableFuture();
    fleet.await("the fetch has ended", fetched::isDone);

    assertThat(fetched.join().get(0).error()).contains("outside the filter");
    assertThat(readings(hub)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenACutDocumentThatItsDeviceHasMovedOut_thenItsSummaryIsAccepted(boolean isInBackup) {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    SimulatedDisk.Copy empty = hub.disk().copy();
    DocId docId = create(meter);
    fleet.await("the hub has it", () -> total(hub) == 7);
    change(hub, docId, "{\"site\":\"east\"}", 1);
    SimulatedDisk.Copy moved = hub.disk().copy();
    change(meter, docId, "{\"total\":1}", 10);
    change(meter, docId, "{\"site\":\"west\"}", 1);
    assertThat(cutCommits(meter)).isPositive();

    restore(isInBackup ? moved : empty);

    fleet.await("the hub has the total", () -> total(hub) == 17);
    fleet.awaitState(hub, "meter", MemberStatus.State.OK);
  }

  @Test
  void givenCutEditsOfADocumentThatTheHubHasMovedOut_thenTheyAndLaterEditsMerge() {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    DocId docId = create(meter);
    fleet.await("the hub has it", () -> total(hub) == 7);
    change(hub, docId, "{\"site\":\"south\"}", 1);
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(meter, docId, "{\"total\":1}", 10);
    assertThat(cutCommits(meter)).isPositive();

    restore(copy);
    change(meter, docId, "{\"total\":1}", 1);

    fleet.await("the hub has the total", () -> total(hub) == 18);
    assertThat(readings(hub).toString()).contains("south");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenACutDocumentThatWasMovedIntoAFilter_thenOnlyTheMoveOfAHubLetsItsSummaryPass(
      boolean isMovedByHub) {
    String yaml =
        YAML.substring(0, YAML.indexOf("roles:"))
            + "flows: [{collection: Reading, direction: down},"
            + " {collection: Reading, direction: up, filter: 'site = ${label.site}'}]";
    var sites = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = sites.join("pump", "device", Map.of("site", "south"));
    DocId docId = create(sites.hub);
    sites.await("the device has it", () -> total(device) == 7);
    SimulatedDisk.Copy copy = sites.hub.disk().copy();
    sites.hub.replica().update(READING, docId, "{\"site\":\"south\"}");
    sites.run(Duration.ofSeconds(10));
    var dropping = Set.of(RetentionPolicy.Option.DROP_UNCONFIRMED);
    device
        .retention()
        .set(READING, new RetentionPolicy(null, "", 0, 1, null, List.of(), 0, "", dropping));
    for (int i = 0; i < 10; i++) {
      String site = isMovedByHub ? "" : ",\"site\":\"%s\"".formatted(i == 0 ? "east" : "south");
      device.replica().update(READING, docId, "{\"total\":1" + site + "}");
    }
    sites.await("it has cut", () -> cutCommits(device) > 0);

    restore(sites.hub, copy);
    sites.run(Duration.ofMinutes(2));

    assertThat(total(sites.hub)).isEqualTo(isMovedByHub ? 17 : 7);
    assertThat(device.replication().account().entries()).hasSize(isMovedByHub ? 0 : 1);
  }

  @Test
  void givenADeviceThatOnlySends_thenASummaryShowsItNoIncrementOfAnotherWriter() {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    DocId docId = importReading(hub);
    change(hub, docId, "{\"total\":1}", 3);
    List<Cid> known =
        hub.replica().log(0).stream().map(LogEntry::cid).filter(Objects::nonNull).toList();
    var request =
        new KeeperRequest.Summary(
            hub.replica().collectionId(READING),
            new SummaryRequest(docId, true, Long.MAX_VALUE, known));

    var response =
        new KeeperClient(meter.host())
            .send(hub.addresses(), request)
            .thenApply(DocumentSummary::read)
            .toCompletableFuture();
    fleet.await("the hub has responded", response::isDone);

    // It may fetch back the unsigned commits that every importer of the key writes alike.
    assertThat(CounterSum.decode(response.join().fields().get("total").sum()).total()).isEqualTo(7);
  }

  @Test
  void givenAProtectedDocumentWithACutHistory_thenTheHubGetsItsOwnerAndItsSecretField() {
    String yaml =
        "name: firm\nhubs: [{name: hub-a}]\nretention: [{collection: Employee, keepHistory: 2}]\nschema: |\n  "
            + SimulatedStaff.SDL.replace("POLICY", "staff")
            + "\npolicies:\n  staff:\n"
            + StaffPolicy.POLICY.indent(4);
    var firm = new SimulatedFleet(2, yaml, true);
    SimulatedMember office = firm.join("office", "device", Map.of());
    SimulatedDisk.Copy copy = firm.hub.disk().copy();
    DocId ann = SimulatedStaff.create(office, "Ann", "new");
    for (int i = 0; i < 20; i++) {
      SimulatedStaff.set(office, ann, i < 10 ? "{'review':'" + i + "'}" : "{'grade':" + i + "}");
    }
    firm.await("it has cut", () -> cutCommits(office) > 10);

    firm.hub.kill();
    firm.hub.disk().restore(copy);
    firm.hub.start();

    firm.await(
        "the hub shows it",
        () ->
            firm.hub
                .replica()
                .state()
                .get("Employee")
                .equals(office.replica().state().get("Employee")));
    assertThat(SimulatedStaff.review(firm.hub, SimulatedStaff.OWNER, ann))
        .contains(new Value.Text("9"));
    assertThat(SimulatedStaff.review(firm.hub, Principal.ANONYMOUS, ann)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAProtectedDocumentThatOnlyAReaderHas_thenItIsWithheldForLackOfRights(
      boolean hasFlowEnded) {
    String yaml =
        "name: firm\nhubs: [{name: hub-a}]\nschema: |\n  "
            + SimulatedStaff.SDL.replace("POLICY", "staff")
            + "\npolicies:\n  staff:\n"
            + StaffPolicy.POLICY.indent(4)
            + "flows: [{collection: Employee, direction: down}]";
    var firm = new SimulatedFleet(2, yaml, true);
    SimulatedMember office = firm.join("office", "device", Map.of());
    firm.run(Duration.ofSeconds(10));
    SimulatedDisk.Copy copy = firm.hub.disk().copy();
    DocId ann = SimulatedStaff.create(firm.hub, "Ann", "new");
    firm.run(Duration.ofSeconds(20));
    if (hasFlowEnded) {
      SimulatedFleet.apply(firm.hub, withoutFlows(yaml).replace(READING, "Employee"));
      firm.run(Duration.ofSeconds(20));
    }

    restore(firm.hub, copy);
    firm.run(Duration.ofMinutes(3));

    assertThat(office.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.RETURN_REJECTED, "Employee", 1, List.of(ann)));
    assertThat(check(firm)).containsExactly(FleetCheck.Result.DIFFERENT);
  }

  private List<String> lostWrites() {
    return hub.replication().warnings().stream()
        .filter(it -> it.cause().equals("lost_write"))
        .flatMap(it -> it.samples().stream())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"update, false", "update, true", "create, true", "nothing, true"})
  void givenAWriteThatEqualsALostCommit_whenLaterLostCommitsReplaceIt_thenItWinsOrHasANote(
      String write, boolean isRestarted) {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of());
    fleet.run(Duration.ofSeconds(35));
    SimulatedDisk.Copy empty = hub.disk().copy();
    String json = "{\"name\":\"m\",\"note\":\"new\"}";
    DocId docId = hub.replica().create(READING, json, EncryptionChoice.NONE);
    SimulatedDisk.Copy created = hub.disk().copy();
    change(hub, docId, "{\"note\":\"%d\"}", 2);
    if (write.equals("create")) {
      hub.replica().delete(READING, docId);
      fleet.run(Duration.ofSeconds(5));
    }
    panel.stop();
    hub.kill();
    hub.disk().restore(write.equals("create") ? empty : created);
    if (isRestarted) {
      hub.disk().open(() -> true).write(FeedState.renewal(), KeyValueStore.Durability.SYNC);
    }
    hub.start();
    if (write.equals("create")) {
      hub.replica().create(READING, json, EncryptionChoice.NONE);
    }
    change(hub, docId, "{\"note\":\"%d\"}", write.equals("update") ? 1 : 0);
    if (isRestarted) {
      hub.stop();
      hub.start();
    }

    panel.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(readings(hub)).isEqualTo(readings(panel));
    boolean isUncertain = isRestarted && !write.equals("nothing");
    assertThat(lostWrites()).isEqualTo(isUncertain ? List.of(docId.text()) : List.of());
    if (!write.equals("create")) {
      assertThat(hub.replica().state().get(READING))
          .extracting(it -> it.get("note").asText())
          .containsExactly(isRestarted ? "1" : "0");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenCopiedFilesAndRestarts_whenLostCommitsReplaceAWrite_thenOnlyANewWriteHasANote(
      boolean isNew) {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of());
    DocId docId = create(hub);
    fleet.run(Duration.ofSeconds(35));
    restartHub();
    change(hub, docId, "{\"note\":\"copied\"}", 1);
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(hub, docId, "{\"note\":\"%d\"}", 2);
    panel.stop();
    restore(copy);
    change(hub, docId, "{\"note\":\"%d\"}", isNew ? 1 : 0);
    fleet.join("other", "panel", Map.of());
    restartHub();
    restartHub();

    panel.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(readings(hub)).isEqualTo(readings(panel));
    assertThat(lostWrites()).isEqualTo(isNew ? List.of(docId.text()) : List.of());
  }

  private void restartHub() {
    hub.stop();
    hub.start();
    fleet.run(Duration.ofSeconds(40));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenTwoCutHistories_whenTheHubHasHigherWrites_thenOnlyAValueThatIsNewToItHasANote(
      boolean isNew) {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    SimulatedDisk.Copy empty = hub.disk().copy();
    DocId docId = create(meter);
    change(meter, docId, "{\"total\":1,\"note\":\"%d\"}", 10);
    restore(empty);
    fleet.await("the hub has merged a summary", () -> total(hub) == 17);
    SimulatedDisk.Copy summarized = hub.disk().copy();
    change(meter, docId, "{\"note\":\"new %d\"}", isNew ? 5 : 0);
    change(meter, docId, "{\"total\":1}", 10);
    meter.stop();
    restore(summarized);
    change(hub, docId, "{\"note\":\"hub %d\"}", 30);

    meter.start();
    fleet.await("the hub has the total", () -> total(hub) == 27);
    fleet.run(Duration.ofMinutes(1));

    assertThat(lostWrites()).isEqualTo(isNew ? List.of(docId.text()) : List.of());
  }

  @ParameterizedTest
  @CsvSource({"note, 1, true", "note, 30, true", "site, 1, false"})
  void givenNewWritesOfTheHub_whenAWriteLosesInASummary_thenTheHubHasANote(
      String field, int writes, boolean isLost) {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    DocId docId = create(meter);
    fleet.run(Duration.ofSeconds(10));
    change(hub, docId, "{\"total\":1}", 1);
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(meter, docId, "{\"note\":\"%d\"}", 10);
    change(meter, docId, "{\"total\":1}", 10);
    assertThat(cutCommits(meter)).isGreaterThan(10);
    meter.stop();
    restore(copy);
    change(
        hub,
        docId,
        field.equals("note") ? "{\"note\":\"hub %d\"}" : "{\"site\":\"north\"}",
        writes);

    meter.start();
    fleet.await("the hub has the total", () -> total(hub) == 18);
    fleet.run(Duration.ofMinutes(1));

    assertThat(lostWrites()).isEqualTo(isLost ? List.of(docId.text()) : List.of());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenARevokedHubsWritesOnADevice_thenTheyReturnOrTheChangesThatTheyHideAreReported(
      boolean keepsCommits) {
    apply(hub, YAML.replace("{name: hub-a}", "{name: hub-a}, {name: hub-b}"));
    SimulatedMember dying = fleet.joinHub("hub-b");
    SimulatedMember panel = fleet.join("panel", "panel", Map.of());
    DocId docId = create(hub);
    fleet.run(Duration.ofMinutes(1));
    hub.kill();
    change(dying, docId, "{\"note\":\"old %d\"}", 8);
    fleet.run(Duration.ofMinutes(2));
    dying.kill();
    hub.start();
    hub.fleet().revoke("hub-b", keepsCommits, Confirmation.GIVEN);
    fleet.run(Duration.ofMinutes(3));

    change(hub, docId, "{\"note\":\"new\"}", 1);
    fleet.run(Duration.ofMinutes(10));

    assertThat(panel.replica().state().get(READING))
        .extracting(reading -> reading.get("note").asText())
        .containsExactly(keepsCommits ? "new" : "old 7");
    assertThat(panel.replication().account().entries().stream().map(AccountEntry::reason))
        .containsExactlyInAnyOrderElementsOf(
            keepsCommits ? List.of() : List.of("return_rejected", "hidden_by_own_change"));
  }
}
