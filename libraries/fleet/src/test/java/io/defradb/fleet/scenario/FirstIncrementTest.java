package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the first value of a counter whose key is created twice. */
class FirstIncrementTest {
  private static final String SDL =
      "type Day { name: String @key v: Int n: Int @default(int: 3) @crdt(type: pncounter) }";
  private static final String YAML =
      "name: plants\nschema: '%s'\nflows: [{collection: Day, direction: up}]".formatted(SDL);

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember device = fleet.join("one", "", Map.of());

  private static void upsert(SimulatedMember node, int created, int added) {
    node.replica()
        .execute(
            """
            mutation { upsert_Day(filter: {name: {_eq: "today"}},
              create: {name: "today", n: %d}, update: {n: %d}) { n } }\
            """
                .formatted(created, added));
  }

  private void restoreWhileTheHubIsAway(SimulatedDisk.Copy copy, Runnable writes) {
    fleet.run(Duration.ofSeconds(20));
    hub.kill();
    device.kill();
    device.disk().restore(copy);
    device.start();
    writes.run();
    hub.start();
  }

  private long total() {
    fleet.run(Duration.ofMinutes(1));
    return hub.replica().state().get("Day").iterator().next().get("n").asLong();
  }

  @ParameterizedTest
  @CsvSource({"5, 5, 20", "20, -1, 38"})
  void givenUpsertsOnTwoDevices_thenEveryAmountIsAdded(int created, int added, long total) {
    SimulatedMember other = fleet.join("two", "", Map.of());
    for (int i = 0; i < 2; i++) {
      upsert(device, created, added);
      upsert(other, created, added);
    }

    assertThat(total()).isEqualTo(total);
  }

  @Test
  void givenARestoredDevice_whenItUpsertsAKeyAgain_thenBothIncrementsCount() {
    SimulatedDisk.Copy copy = device.disk().copy();
    upsert(device, 5, 5);

    restoreWhileTheHubIsAway(copy, () -> upsert(device, 5, 5));

    assertThat(total()).isEqualTo(10);
  }

  @Test
  void givenARestoredDevice_whenItCreatesAKeyAgain_thenBothFirstCountsAreAdded() {
    SimulatedDisk.Copy copy = device.disk().copy();
    count(1);
    fleet.run(Duration.ofSeconds(20));
    assertThat(hub.replication().warnings()).isEmpty();

    restoreWhileTheHubIsAway(copy, () -> count(2));

    assertThat(total()).isEqualTo(210);
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "field"})
  void givenEqualDocumentsWithoutAKey_thenTheirCountersAreAdded(String signatures) {
    var plain =
        new SimulatedFleet(
            1,
            """
            name: plain
            signatures: %s
            schema: "type Day { name: String n: Int @crdt(type: pncounter) }"
            """
                .formatted(signatures));
    List<SimulatedMember> devices =
        List.of(plain.join("one", "", Map.of()), plain.join("two", "", Map.of()));
    plain.run(Duration.ofSeconds(20));

    devices.forEach(
        it -> it.replica().create("Day", "{\"name\":\"today\",\"n\":5}", EncryptionChoice.NONE));
    plain.run(Duration.ofMinutes(1));

    assertThat(plain.hub.replica().state().get("Day"))
        .extracting(it -> it.get("n").asLong())
        .containsExactly(10L);
    assertThat(plain.hub.replication().warnings())
        .singleElement()
        .extracting(Warning::text)
        .asString()
        .contains("equal_document");
  }

  private void count(int v) {
    String json = "{\"name\":\"today\",\"v\":%d,\"n\":5}".formatted(v);
    var docId = device.replica().create("Day", json, EncryptionChoice.NONE);
    device.replica().update("Day", docId, "{\"n\":100}");
  }
}
