package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the writes of a device that was restored from an older copy. */
@Tag("slow")
class RestoredDeviceTest {
  private static final String YAML =
      """
      name: plants
      schema: "type Pump { name: String @key state: String }"
      flows: [{collection: Pump, direction: up}]
      """;

  private static DocId create(SimulatedMember node, String name, String state) {
    return node.replica()
        .create(
            "Pump",
            "{\"name\":\"%s\",\"state\":\"%s\"}".formatted(name, state),
            EncryptionChoice.NONE);
  }

  private static List<String> states(SimulatedMember node) {
    return node.replica().state().getOrDefault("Pump", Set.of()).stream()
        .map(it -> it.get("state").asText())
        .toList();
  }

  /** Lets the hub receive a history of four commits. */
  private static void run(SimulatedFleet fleet, SimulatedMember device) {
    DocId docId = create(device, "p", "starting");
    for (String state : List.of("slow", "fast", "running")) {
      device.replica().update("Pump", docId, "{\"state\":\"%s\"}".formatted(state));
    }
    fleet.await("the hub has it", () -> states(fleet.hub).contains("running"));
  }

  @Test
  void givenAWriteEvictedWithAnotherHub_whenTheLostCommitsReturn_thenItWins() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML
                + """
                hubs: [{name: hub-a}, {name: hub-b}]
                retention: [{collection: Pump, evictAfter: 2s, confirmations: 1}]
                """,
            true);
    SimulatedMember hub = fleet.hub;
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofMinutes(1));
    SimulatedDisk.Copy copy = device.disk().copy();
    second.kill();
    run(fleet, device);
    hub.kill();
    device.kill();
    device.disk().restore(copy);
    second.start();
    device.start();
    create(device, "p", "alarm");
    fleet.await("it is evicted", () -> states(device).isEmpty());

    hub.start();
    second.kill();
    fleet.run(Duration.ofMinutes(1));
    second.start();
    fleet.run(Duration.ofMinutes(5));

    assertThat(states(hub)).containsExactly("alarm");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAnEncryptedDocument_whenWrittenAgain_thenItWinsUnlessTheKeyIsWithheld(
      boolean hasHubWritten) {
    var fleet = new SimulatedFleet(1, YAML + "hubs: [{name: hub-a}]");
    SimulatedMember device = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofMinutes(1));
    SimulatedDisk.Copy copy = device.disk().copy();
    var encrypted = new EncryptionChoice(false, Set.of("state"));
    DocId docId = device.replica().create("Pump", "{\"name\":\"p\",\"state\":\"a\"}", encrypted);
    for (String state : List.of("b", "c", "running")) {
      device.replica().update("Pump", docId, "{\"state\":\"%s\"}".formatted(state));
    }
    fleet.await("the hub has it", () -> states(fleet.hub).contains("running"));
    if (hasHubWritten) {
      fleet.hub.replica().update("Pump", docId, "{\"state\":\"serviced\"}");
    }
    device.kill();
    device.disk().restore(copy);

    device.start();
    device.replica().create("Pump", "{\"name\":\"p\",\"state\":\"alarm\"}", encrypted);
    fleet.run(Duration.ofMinutes(3));

    assertThat(states(fleet.hub)).containsExactly(hasHubWritten ? "serviced" : "alarm");
    assertThat(device.replication().account().entries())
        .extracting(AccountEntry::reason)
        .isEqualTo(hasHubWritten ? List.of("replaced_device") : List.of());
  }

  @Test
  void givenAFailingCommitBeyondTheSearchedHistory_thenNotAllCommitsAreKnownToPass() {
    var fleet = new SimulatedFleet(1, YAML + "hubs: [{name: hub-a}]");
    DocId docId = fleet.hub.replica().create("Pump", "{\"name\":\"p\"}", EncryptionChoice.NONE);
    Predicate<Predicate<LogEntry>> areAll =
        test ->
            fleet
                .hub
                .replica()
                .database()
                .read(it ->
                    new OwnCommits(it.commits())
                        .areAll(it.commits().compositeHeads(docId).orElseThrow(), test));
    assertThat(areAll.test(any -> true)).isTrue();

    for (int i = 0; i < 10_010; i++) {
      fleet.hub.replica().update("Pump", docId, "{\"state\":\"%d\"}".formatted(i));
    }

    assertThat(areAll.test(entry -> entry.op() != LogEntry.Op.CREATE)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"'', false", "@key, true"})
  @Tag("long")
  void givenExpiredMarkers_whenAHubHasCaughtUpFromTheOtherHub_thenNoDocumentReturns(
      String key, boolean isWriteOnce) {
    var fleet =
        new SimulatedFleet(
            1,
            """
            name: plants
            hubs: [{name: hub-a}, {name: hub-b}]
            schema: "type Pump { name: String %s state: String }"
            flows: [{collection: Pump, direction: up}]
            retention: [{collection: Pump, evictAfter: 1s, maxSize: 1MB, writeOnce: %s}]
            """
                .formatted(key, isWriteOnce),
            true);
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofMinutes(1));
    List<SimulatedMember> hubs = List.of(fleet.hub, second);
    SimulatedDisk.Copy copy = fleet.hub.disk().copy();
    for (int batch = 0; batch < 30; batch++) {
      for (int i = 0; i < 100; i++) {
        create(device, batch + "/" + i, "running");
      }
      fleet.await("they are evicted", () -> states(device).isEmpty());
    }
    long before = device.replica().database().read(it -> it.log().newestSeq());
    device.kill();
    fleet.hub.kill();
    fleet.hub.disk().restore(copy);
    fleet.hub.start();
    fleet.run(Duration.ofMinutes(1));
    assertThat(hubs).allMatch(hub -> states(hub).size() == 3_000);
    second.kill();

    device.start();
    fleet.run(Duration.ofMinutes(2));

    assertThat(states(device)).isEmpty();
    long after = device.replica().database().read(it -> it.log().newestSeq());
    assertThat(after).as("the end of the device's log").isEqualTo(before);
  }

  @Test
  void givenAReturnedDocumentThatHasLeftTheFilter_thenTheDeviceLearnsOfTheMove() {
    var fleet =
        new SimulatedFleet(
            1,
            """
            name: plants
            hubs: [{name: hub-a}]
            schema: "type Pump { name: String state: String }"
            flows: [{collection: Pump, direction: both, filter: 'state = running'}]
            """);
    SimulatedMember device = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofSeconds(10));
    SimulatedDisk.Copy copy = device.disk().copy();
    byte[] image = new byte[1_000_000];
    new Random(1).nextBytes(image);
    DocId docId = create(device, HexFormat.of().formatHex(image), "running");
    fleet.await("the hub has it", () -> states(fleet.hub).contains("running"));
    device.kill();
    fleet.hub.replica().update("Pump", docId, "{\"state\":\"retired\"}");
    device.disk().restore(copy);
    fleet.network.limitRate(20_000);

    device.start();
    fleet.await("it has returned", () -> !states(device).isEmpty());
    fleet.hub.replica().update("Pump", docId, "{\"name\":\"old\"}");
    fleet.run(Duration.ofMinutes(2));

    assertThat(states(device)).containsExactly("retired");
  }

  @Test
  void givenARecoveryThatTakesLongerThanAnEviction_thenTheLaterWriteWins() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML + "hubs: [{name: hub-a}]\nretention: [{collection: Pump, evictAfter: 10s}]",
            true);
    SimulatedMember device = fleet.join("pump", "", Map.of());
    fleet.run(Duration.ofSeconds(10));
    SimulatedDisk.Copy copy = device.disk().copy();
    run(fleet, device);
    var random = new Random(1);
    DocId busy = create(device, "busy", "running");
    for (int i = 0; i < 20; i++) {
      byte[] image = new byte[100_000];
      random.nextBytes(image);
      String json = "{\"state\":\"%s\"}".formatted(HexFormat.of().formatHex(image));
      device.replica().update("Pump", busy, json);
    }
    device.replica().update("Pump", busy, "{\"state\":\"idle\"}");
    fleet.await("they are evicted", () -> states(device).isEmpty());
    device.kill();
    device.disk().restore(copy);
    fleet.network.limitRate(50_000);

    device.start();
    create(device, "p", "alarm");
    fleet.await("the large document has returned", () -> states(device).contains("idle"));
    fleet.await("all is evicted again", () -> states(device).isEmpty());

    assertThat(states(fleet.hub)).containsExactlyInAnyOrder("alarm", "idle");
  }

  private static void set(SimulatedMember node, DocId docId, String... states) {
    for (String state : states) {
      node.replica().update("Pump", docId, "{\"state\":\"%s\"}".formatted(state));
    }
  }

  /** A device that has lost some changes of a document by a restore, while its hub is stopped. */
  private static final class Plant {
    final SimulatedFleet fleet;
    final SimulatedMember device;
    final DocId docId;
    private final SimulatedDisk.Copy copy;

    Plant(String direction) {
      String yaml =
          YAML.replace("up}", direction + "}")
              .replace("state: String", "state: String starts: Int @crdt(type: pncounter)");
      fleet = new SimulatedFleet(1, yaml + "hubs: [{name: hub-a}]", true);
      device = fleet.join("pump", "", Map.of());
      docId = create(device, "p", "off");
      fleet.run(Duration.ofSeconds(20));
      copy = device.disk().copy();
    }

    void restore() {
      fleet.run(Duration.ofSeconds(20));
      fleet.hub.kill();
      device.kill();
      device.disk().restore(copy);
      device.start();
    }

    void assertOutcome(String state, String... notes) {
      fleet.hub.start();
      fleet.run(Duration.ofMinutes(2));
      assertThat(states(fleet.hub)).containsExactly(state);
      assertThat(device.replication().account().entries()).isEmpty();
      assertThat(SimulatedFleet.find(fleet.hub, "pump").orElseThrow().report().notes())
          .zipSatisfy(List.of(notes), (note, cause) -> assertThat(note).contains(cause));
    }
  }

  @ParameterizedTest
  @CsvSource({"up, slow", "both, slow", "up, slow fast", "up, slow fast slow"})
  void givenWritesThatEqualLostCommits_whenTheLaterOnesReturn_thenTheLastWriteWins(
      String direction, String written) {
    var plant = new Plant(direction);
    set(plant.device, plant.docId, "slow", "fast", "slow", "stopped");
    plant.restore();
    String[] states = written.split(" ");

    set(plant.device, plant.docId, states);

    plant.assertOutcome(states[states.length - 1]);
  }

  @Test
  void givenAnEqualValueWithAnIncrement_whenItIsRepeated_thenEachIncrementCountsOnce() {
    var plant = new Plant("up");
    String start = "{\"state\":\"slow\",\"starts\":1}";
    plant.device.replica().update("Pump", plant.docId, start);
    set(plant.device, plant.docId, "fast");
    plant.restore();

    plant.device.replica().update("Pump", plant.docId, start);

    plant.assertOutcome("slow");
    assertThat(plant.fleet.hub.replica().state().get("Pump"))
        .allMatch(it -> it.get("starts").asInt() == 2);
  }

  @Test
  void givenNoWriteSinceTheRestore_whenTheLostCommitsReturn_thenTheyStayWithoutANote() {
    var plant = new Plant("up");
    set(plant.device, plant.docId, "slow", "fast");

    plant.restore();

    plant.assertOutcome("fast");
  }

  @Test
  void givenAnEqualWriteAndARestart_whenTheLostCommitsReturn_thenTheDeviceHasANote() {
    var plant = new Plant("up");
    set(plant.device, plant.docId, "slow", "fast");
    plant.restore();
    set(plant.device, plant.docId, "slow");
    plant.fleet.run(Duration.ofSeconds(5));

    plant.device.stop();
    plant.device.start();

    plant.assertOutcome("fast", "lost_write");
  }

  @Test
  void givenAnEqualWrite_whenAHubHasWrittenAfterTheLostCommits_thenTheDeviceHasANote() {
    var plant = new Plant("both");
    set(plant.device, plant.docId, "slow", "fast");
    plant.fleet.await("the hub has it", () -> states(plant.fleet.hub).contains("fast"));
    set(plant.fleet.hub, plant.docId, "stopped");
    plant.restore();

    set(plant.device, plant.docId, "slow");

    plant.assertOutcome("stopped", "lost_write");
  }
}
