package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A note counts each document once, and only while its cause lasts. */
class FleetNotesTest {
  private static final String YAML =
      """
      name: plants
      schema: "type Part { name: String @key, sku: String @index(unique: true), qty: Int }"
      flows: [{collection: Part, direction: up}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember pump = fleet.join("pump", "", Map.of());

  private static DocId create(SimulatedMember node, String name, String sku) {
    String json = "{\"name\":\"%s\",\"sku\":\"%s\"}".formatted(name, sku);
    return node.replica().create("Part", json, EncryptionChoice.NONE);
  }

  private static void count(SimulatedMember node, DocId part, int... quantities) {
    for (int qty : quantities) {
      node.replica().update("Part", part, "{\"qty\":" + qty + "}");
    }
  }

  private List<Warning> settledWarnings() {
    fleet.run(Duration.ofSeconds(30));
    return hub.replication().warnings();
  }

  private void restartHub() {
    hub.kill();
    hub.start();
  }

  @Test
  void givenALostWriteOfARestoredDevice_whenItIsRepeatedAndWins_thenNoNoteStays() {
    DocId part = create(pump, "bolt", "a");
    fleet.run(Duration.ofSeconds(5));
    SimulatedDisk.Copy backup = pump.disk().copy();
    count(pump, part, 11, 12, 13);
    fleet.run(Duration.ofSeconds(5));
    List.of(hub, pump).forEach(SimulatedMember::kill);
    pump.disk().restore(backup);
    pump.start();
    count(pump, part, 3);

    hub.start();

    assertThat(settledWarnings()).isEmpty();
    assertThat(hub.replica().state().get("Part"))
        .singleElement()
        .matches(it -> it.get("qty").asInt() == 3);
  }

  @Test
  void givenWritesThatKeepLosing_whenTheHubRestarts_thenEachDocumentCountsOnceUntilItsWriteWins() {
    List<DocId> parts = List.of(create(pump, "bolt", "a"), create(pump, "nut", "b"));
    fleet.run(Duration.ofSeconds(5));
    parts.forEach(part -> count(hub, part, 11, 12, 13));
    parts.forEach(part -> count(pump, part, 1));
    List<Warning> before = settledWarnings();
    assertThat(before)
        .singleElement()
        .returns("lost_write", Warning::cause)
        .returns(2L, Warning::count);

    restartHub();
    parts.forEach(part -> count(pump, part, 2));
    assertThat(settledWarnings()).isEqualTo(before);

    count(pump, parts.get(0), 3, 20);
    assertThat(settledWarnings())
        .singleElement()
        .returns(1L, Warning::count)
        .returns(List.of(parts.get(1).text()), Warning::samples);
  }

  @Test
  void givenALostWriteThatAnotherCommitFollows_whenBothArriveTogether_thenTheHubHasANote() {
    DocId part = create(pump, "bolt", "a");
    fleet.run(Duration.ofSeconds(5));
    count(hub, part, 11, 12);
    hub.stop();
    count(pump, part, 1);
    pump.replica().update("Part", part, "{\"sku\":\"b\"}");

    hub.start();

    assertThat(settledWarnings())
        .singleElement()
        .returns("lost_write", Warning::cause)
        .returns(List.of(part.text()), Warning::samples);
  }

  @Test
  void givenANewNote_whenTheHubStopsAtOnce_thenItIsShownAfterTheStart() {
    create(hub, "bolt", "a");
    create(pump, "screw", "a");
    fleet.await("the hub has a note", () -> !hub.replication().warnings().isEmpty());

    hub.stop();
    hub.start();

    assertThat(hub.replication().warnings()).hasSize(1);
  }

  @Test
  void givenUniqueValuesThatExistTwice_whenEitherDocumentIsChangedOrDeleted_thenTheNoteEnds() {
    DocId first = create(hub, "bolt", "a");
    create(hub, "nut", "b");
    create(pump, "screw", "a");
    DocId second = create(pump, "washer", "b");
    assertThat(settledWarnings()).singleElement().returns(2L, Warning::count);
    restartHub();

    hub.replica().update("Part", first, "{\"sku\":\"c\"}");
    assertThat(settledWarnings()).singleElement().returns(List.of(second.text()), Warning::samples);

    pump.replica().delete("Part", second);
    assertThat(settledWarnings()).isEmpty();
  }
}
