package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The new writes of a restored hub win against its lost commits, or the hub reports them. */
@Tag("slow")
class RestoredHubWritesTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}%s]
      schema: "type Task { name: String @key, site: String, state: String }"
      flows: [{collection: Task, direction: %s, filter: "site = ${label.site}"}]
      """;

  /** A hub with a backup, and the members that have its later commits. */
  private static final class Plant {
    final SimulatedFleet fleet;
    final SimulatedMember hub;
    final SimulatedMember pump;
    final List<SimulatedMember> others = new ArrayList<>();
    final DocId old;
    private final SimulatedDisk.Copy backup;

    Plant(String direction, int hubs) {
      this(direction, hubs, "");
    }

    Plant(String direction, int hubs, String retention) {
      String yaml = YAML.formatted(hubs > 1 ? ", {name: hub-b}" : "", direction) + retention;
      fleet = new SimulatedFleet(1, yaml, !retention.isEmpty());
      hub = fleet.hub;
      if (hubs > 1) {
        others.add(fleet.joinHub("hub-b"));
      }
      pump = fleet.join("pump", "device", Map.of("site", "north"));
      others.add(0, pump);
      old = create("old", "0");
      fleet.run(Duration.ofSeconds(20));
      backup = hub.disk().copy();
    }

    DocId create(String name, String state) {
      String json = "{\"name\":\"%s\",\"site\":\"north\",\"state\":\"%s\"}".formatted(name, state);
      return hub.replica().create("Task", json, EncryptionChoice.NONE);
    }

    /** Restores the hub while the other members are stopped. */
    void restore() {
      fleet.run(Duration.ofSeconds(20));
      others.forEach(SimulatedMember::stop);
      hub.kill();
      hub.disk().restore(backup);
      hub.start();
      fleet.run(Duration.ofSeconds(5));
    }

    void startOthers() {
      for (SimulatedMember member : others) {
        member.start();
        fleet.run(Duration.ofMinutes(2));
      }
    }

    MemberStatus status(SimulatedMember member) {
      return SimulatedFleet.find(hub, member.name()).orElseThrow();
    }

    void assertNothingReported(SimulatedMember member) {
      assertThat(member.replication().warnings()).as(member.name()).isEmpty();
      assertThat(status(member).report().notes()).as(member.name()).isEmpty();
      assertThat(status(member).state()).as(member.name()).isEqualTo(MemberStatus.State.OK);
    }
  }

  private static void set(SimulatedMember node, DocId task, String... states) {
    for (String state : states) {
      node.replica().update("Task", task, "{\"state\":\"" + state + "\"}");
    }
  }

  private static List<String> states(SimulatedMember node) {
    return node.replica().state().get("Task").stream()
        .filter(task -> !task.get("_deleted").asBoolean())
        .map(task -> task.get("state").asText())
        .toList();
  }

  @Test
  void givenANewWrite_whenTheLostCommitsReturnInASummary_thenTheWriteWinsWithoutANote() {
    var plant =
        new Plant("both", 1, "retention: [{collection: Task, role: device, keepHistory: 1}]");
    set(plant.hub, plant.old, "old1", "old2", "old3", "old4", "old5", "old6");
    plant.restore();
    set(plant.hub, plant.old, "new");

    plant.startOthers();

    assertThat(plant.hub.replica().database().<Boolean>read(it -> it.commits().isCut(plant.old)))
        .isTrue();
    assertThat(states(plant.hub)).containsExactly("new").isEqualTo(states(plant.pump));
    plant.assertNothingReported(plant.hub);
  }

  @ParameterizedTest
  @CsvSource({"both, 1", "down, 1", "both, 2", "down, 2"})
  void givenNewWrites_whenTheLostCommitsReturn_thenTheWritesWinWithoutANote(
      String direction, int hubs) {
    var plant = new Plant(direction, hubs);
    SimulatedMember hub = plant.hub;
    set(hub, plant.old, "old1", "old2", "old3");
    set(hub, plant.create("later", "0"), "old1", "old2", "old3");
    plant.create("unchanged", "old");
    plant.restore();
    set(hub, plant.old, "new");
    plant.create("later", "new");
    plant.create("unchanged", "new");

    plant.startOthers();

    assertThat(states(hub)).containsExactly("new", "new", "new");
    plant.others.forEach(it -> assertThat(states(it)).isEqualTo(states(hub)));
    plant.assertNothingReported(hub);
    plant.assertNothingReported(plant.pump);
  }

  @ParameterizedTest
  @CsvSource({"both, 1, 3", "down, 1, 3", "both, 2, 3", "both, 1, 1"})
  void givenADocumentThatTheHubHasMovedAway_whenItsLostCommitsReturn_thenTheNewWriteWins(
      String direction, int hubs, int lostCommits) {
    var plant = new Plant(direction, hubs);
    for (int i = 0; i < lostCommits; i++) {
      set(plant.hub, plant.old, "old" + i);
    }
    plant.restore();
    plant.hub.replica().update("Task", plant.old, "{\"site\":\"south\"}");
    set(plant.hub, plant.old, "moved", "new");

    plant.startOthers();

    assertThat(states(plant.hub)).containsExactly("new");
    plant.assertNothingReported(plant.hub);
    plant.assertNothingReported(plant.pump);
  }

  @Test
  void givenAWriteThatHasLostToADevice_whenTheOtherHubReturnsTheWinner_thenItIsNotRepeated() {
    var plant = new Plant("both", 2);
    plant.others.forEach(SimulatedMember::stop);
    set(plant.hub, plant.old, "loser");
    plant.hub.stop();
    SimulatedDisk.Copy backup = plant.hub.disk().copy();
    plant.pump.start();
    set(plant.pump, plant.old, "first", "winner");
    plant.hub.start();
    plant.fleet.await("it has won", () -> states(plant.hub).equals(List.of("winner")));
    plant.pump.stop();
    plant.others.get(1).start();
    plant.fleet.run(Duration.ofMinutes(1));

    plant.hub.kill();
    plant.hub.disk().restore(backup);
    plant.hub.start();
    plant.fleet.run(Duration.ofMinutes(1));

    assertThat(states(plant.hub)).containsExactly("winner");
  }

  @Test
  void givenADeviceAndItsHubRestored_whenAnotherDeviceReturnsItsCommits_thenItsNewWriteWins() {
    var plant = new Plant("both", 1);
    SimulatedMember valve = plant.fleet.join("valve", "device", Map.of("site", "north"));
    plant.fleet.run(Duration.ofSeconds(20));
    List<SimulatedMember> restored = List.of(plant.hub, valve);
    List<SimulatedDisk.Copy> copies = restored.stream().map(it -> it.disk().copy()).toList();
    set(valve, plant.old, "old1", "old2", "old3");
    plant.fleet.await("they have arrived", () -> states(plant.pump).equals(List.of("old3")));
    plant.pump.stop();
    restored.forEach(SimulatedMember::kill);
    for (int i = 0; i < restored.size(); i++) {
      restored.get(i).disk().restore(copies.get(i));
      restored.get(i).start();
    }
    plant.fleet.run(Duration.ofMinutes(1));
    set(valve, plant.old, "new");
    plant.fleet.run(Duration.ofMinutes(1));

    plant.startOthers();

    assertThat(states(valve))
        .containsExactly("new")
        .isEqualTo(states(plant.hub))
        .isEqualTo(states(plant.pump));
  }

  @ParameterizedTest
  @CsvSource({"both", "up"})
  @Tag("long")
  void givenAKeyWhoseMarkerHasExpired_whenADeviceCreatesItAgain_thenItWinsWithAWarning(
      String direction) {
    var plant =
        new Plant(direction, 1, "retention: [{collection: Task, role: device, maxSize: 1MB}]");
    BiConsumer<String, String> create =
        (name, state) ->
            plant
                .pump
                .replica()
                .create(
                    "Task",
                    "{\"name\":\"%s\",\"site\":\"north\",\"state\":\"%s\"}".formatted(name, state),
                    EncryptionChoice.NONE);
    create.accept("again", "5");
    create.accept("other", "5");
    for (int i = 0; i < 5_500; i++) {
      create.accept("r" + i, "0");
      if (i % 100 == 99) {
        plant.fleet.run(Duration.ofSeconds(1));
      }
    }

    create.accept("again", "1");
    create.accept("other", "9");
    plant.fleet.run(Duration.ofMinutes(2));

    assertThat(states(plant.hub)).contains("1", "9").doesNotContain("5");
    assertThat(plant.pump.replication().warnings())
        .filteredOn(it -> it.cause().equals("key_forgotten"))
        .extracting(Warning::count)
        .containsExactly(2L);
  }

  @Test
  void givenANewDeletion_whenLostUpdatesReturn_thenItStaysWithoutANote() {
    var plant = new Plant("both", 1);
    set(plant.hub, plant.old, "old1", "old2");
    plant.restore();
    plant.hub.replica().delete("Task", plant.old);

    plant.startOthers();

    assertThat(states(plant.hub)).isEmpty();
    assertThat(states(plant.pump)).isEmpty();
    plant.assertNothingReported(plant.hub);
    plant.assertNothingReported(plant.pump);
  }

  @ParameterizedTest
  @CsvSource({"both, 1", "down, 1", "both, 2"})
  void givenNewWrites_whenLostDeletionsReturn_thenOnlyTheHubReportsTheLoss(
      String direction, int hubs) {
    var plant = new Plant(direction, hubs);
    DocId later = plant.create("later", "0");
    plant.fleet.run(Duration.ofSeconds(5));
    List.of(plant.old, later).forEach(task -> plant.hub.replica().delete("Task", task));
    plant.restore();
    set(plant.hub, plant.old, "new");
    plant.create("later", "0");

    plant.startOthers();

    assertThat(plant.hub.replication().account().entries())
        .containsExactlyInAnyOrder(
            AccountEntry.of(Reason.DELETED_DOCUMENT, "Task", 1, List.of(plant.old)),
            AccountEntry.of(Reason.DELETED_ID, "Task", 1, List.of(later)));
    plant.assertNothingReported(plant.pump);
  }

  @Test
  void givenADevicesWriteAfterTheLostCommits_thenTheHubHasANoteUntilItWritesAgain() {
    var plant = new Plant("both", 1);
    set(plant.hub, plant.old, "old1", "old2");
    plant.fleet.run(Duration.ofSeconds(5));
    set(plant.pump, plant.old, "done");
    plant.restore();
    set(plant.hub, plant.old, "new");

    plant.startOthers();

    assertThat(states(plant.hub)).containsExactly("done");
    assertThat(plant.hub.replication().warnings())
        .singleElement()
        .returns("lost_write", Warning::cause)
        .returns(List.of(plant.old.text()), Warning::samples);

    set(plant.hub, plant.old, "new");
    plant.fleet.run(Duration.ofSeconds(30));
    assertThat(plant.hub.replication().warnings()).isEmpty();
  }

  @Test
  void givenAWriteThatEqualsALostCommit_whenTheLaterOnesReturn_thenItWinsWithoutANote() {
    var plant = new Plant("both", 1);
    set(plant.hub, plant.old, "open", "done");
    plant.restore();
    set(plant.hub, plant.old, "open");

    plant.startOthers();

    assertThat(states(plant.hub)).containsExactly("open").isEqualTo(states(plant.pump));
    plant.assertNothingReported(plant.hub);
  }
}
