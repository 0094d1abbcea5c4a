package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cut history does not hide the unsent writes of a document that has left its filter. */
@Tag("slow")
class MovedDocumentTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Task { site: String text: String }
      flows:
        - {collection: Task, direction: both, rate: 1KB/s, filter: "site = ${label.site}"}
      retention: [{collection: Task, keepHistory: 1}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember north = fleet.join("north", "", Map.of("site", "north"));
  private final DocId task =
      hub.replica().create("Task", "{\"site\":\"north\"}", EncryptionChoice.NONE);

  private void update(SimulatedMember node, String... changes) {
    for (String json : changes) {
      node.replica().update("Task", task, json.replace('\'', '"'));
    }
  }

  private void settle() {
    fleet.run(Duration.ofSeconds(40));
  }

  private void separate(SimulatedMember device) {
    fleet.network.part("hub-a", device.name());
    fleet.network.cut("hub-a", device.name());
  }

  @Test
  void givenTwoFieldsOfAFilterThatChangeAtTwoHubs_whenTheDeviceSwitches_thenItReportsItsCopy() {
    String yaml =
        """
        name: plants
        hubs: [{name: hub-a}, {name: hub-b}]
        schema: "type Task { site: String text: String }"
        flows: [{collection: Task, direction: both, filter: "site = ${label.site} and text = open"}]
        """;
    var hubs = new SimulatedFleet(1, yaml, true);
    SimulatedMember other = hubs.joinHub("hub-b");
    SimulatedMember device = hubs.join("pump", "", Map.of("site", "north"));
    DocId docId = hubs.hub.replica().create("Task", "{\"site\":\"north\"}", EncryptionChoice.NONE);
    hubs.run(Duration.ofSeconds(40));
    other.kill();
    hubs.hub.replica().update("Task", docId, "{\"text\":\"open\"}");
    hubs.await("the device has it", () -> !device.replica().state().get("Task").isEmpty());
    device.kill();
    hubs.network.part("hub-a", "hub-b");
    other.start();
    other.replica().update("Task", docId, "{\"site\":\"south\"}");
    hubs.network.join("hub-a", "hub-b");
    hubs.await("the hubs agree", () -> other.replica().state().equals(hubs.hub.replica().state()));
    hubs.hub.kill();

    device.start();
    hubs.awaitState(other, "pump", MemberStatus.State.FAILING);
    hubs.await("the account has it", () -> !device.replication().account().entries().isEmpty());
    assertThat(device.replication().account().entries())
        .singleElement()
        .matches(it -> it.reason().equals("missed_move") && it.samples().contains(docId.text()));

    device.retention().truncate("Task", Principal.NODE, true);
    var repair = device.fleet().check(FleetCheck.Request.ALL.repairing()).toCompletableFuture();
    hubs.await("the repair has ended", repair::isDone);
    assertThat(repair.join().result()).isEqualTo(FleetCheck.Result.EQUAL);
    hubs.awaitState(other, "pump", MemberStatus.State.OK);
  }

  @Test
  void givenAMoveThatADeviceHasSkipped_whenItCreatesTheKeyAgain_thenItReceivesTheMove() {
    String yaml = YAML.replace("text:", "name: String @key text:").replaceAll("retention.*", "");
    var keyed = new SimulatedFleet(1, yaml, true);
    SimulatedMember device = keyed.join("pump", "", Map.of("site", "north"));
    keyed.run(Duration.ofSeconds(40));
    String json = "{\"name\":\"p\",\"site\":\"north\"}";
    DocId docId = device.replica().create("Task", json, EncryptionChoice.NONE);
    keyed.run(Duration.ofSeconds(40));
    device.retention().truncate("Task", Principal.NODE, true);
    keyed.hub.replica().update("Task", docId, "{\"site\":\"south\"}");
    keyed.run(Duration.ofSeconds(40));
    assertThat(device.replica().state().get("Task")).isNullOrEmpty();

    device.replica().create("Task", json.replace("}", ",\"text\":\"new\"}"), EncryptionChoice.NONE);
    keyed.run(Duration.ofSeconds(40));

    assertThat(device.replica().state().get("Task"))
        .singleElement()
        .matches(it -> it.get("site").asText().equals("south"));
  }

  @Test
  void givenAnUnsentMove_whenAnotherBranchLacksACommit_thenTheMoveArrives() {
    settle();
    separate(north);
    update(north, "{'site':'south'}");
    update(hub, "{'text':'a'}", "{'text':'b'}", "{'text':'c'}");
    Cid head =
        hub.replica().database().read(it -> it.commits().compositeHeads(task)).orElseThrow().get(0);
    north.replica().merge("Task", head, hub.replica().below(head));
    long seq = north.feed().info().newestSeq() - 1;
    var database = (StoreDatabase) north.replica().database();
    CollectionVersion tasks = database.read(it -> it.catalog().requireByName("Task"));
    database.remove(it -> it.cut(tasks, task).orElseThrow().remove(List.of(seq), null, false));

    fleet.network.join("hub-a", "north");
    settle();

    assertThat(hub.replica().state().get("Task").toString()).contains("south");
  }

  @Test
  void givenAMoveWithinASummary_whenADeviceCannotGetIt_thenItFailsUntilItsCopyIsRemoved() {
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    settle();
    separate(north);
    SimulatedDisk.Copy backup = hub.disk().copy();
    update(hub, "{'text':'a'}", "{'site':'south'}");
    settle();
    update(south, "{'text':'b'}", "{'text':'c'}", "{'text':'d'}");
    fleet.run(Duration.ofMinutes(3));
    hub.kill();
    hub.disk().restore(backup);
    hub.start();
    fleet.await("it has returned", () -> hub.replica().state().toString().contains("south"));

    fleet.network.join("hub-a", "north");

    fleet.awaitState(hub, "north", State.FAILING);
    assertThat(SimulatedFleet.find(hub, "north").orElseThrow().report().problems())
        .anyMatch(problem -> problem.contains(task.text()));
    north.retention().truncate("Task", Principal.NODE, false);
    north.stop();
    north.start();
    settle();
    fleet.awaitState(hub, "north", State.OK);
  }

  @Test
  void givenAnUnsentEdit_whenAMoveArrivesThatBranchesFromTheCutHistory_thenItIsWithheld() {
    SimulatedMember neighbour = fleet.join("neighbour", "", Map.of("site", "north"));
    update(hub, "{'text':'a'}", "{'site':'north','text':'b'}");
    settle();
    separate(neighbour);
    update(neighbour, "{'site':'south'}");
    update(north, "{'site':'north','text':'c'}", "{'text':'d'}");
    fleet.run(Duration.ofMinutes(3));
    assertThat(north.retention().summaries().get(0).cutCommits()).isPositive();
    // The rate delays the push that follows this large commit.
    var large = new byte[60_000];
    new Random(1).nextBytes(large);
    update(north, "{'text':'" + HexFormat.of().formatHex(large) + "'}");
    fleet.await("it has arrived", () -> north.replication().account().pending() == 0);
    update(north, "{'text':'unsent'}");
    assertThat(north.replication().account().pending()).isOne();

    fleet.network.join("hub-a", "neighbour");
    fleet.run(Duration.ofMinutes(4));

    assertThat(hub.replica().state().get("Task").toString()).doesNotContain("unsent");
    assertThat(north.replication().account().entries())
        .singleElement()
        .satisfies(it -> assertThat(it.samples()).containsExactly(task.text()));
  }
}
