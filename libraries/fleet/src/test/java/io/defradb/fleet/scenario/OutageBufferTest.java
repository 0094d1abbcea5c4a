package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.retention.RetentionSummary;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device fills its size limit in an outage, and the hubs show the room that it really has. */
@Tag("slow")
class OutageBufferTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "type Reading { n: Int, note: String }"
      flows: [{collection: Reading, direction: up}]
      retention: [{collection: Reading, maxSize: 1MB}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final List<SimulatedMember> hubs = List.of(fleet.hub, fleet.joinHub("hub-b"));
  private final SimulatedMember device = fleet.join("pump", "device", Map.of());
  private final String note =
      new Random(1)
          .ints(3_000, 'a', 'z')
          .mapToObj(Character::toString)
          .collect(Collectors.joining());
  private int written;

  @ParameterizedTest
  @ValueSource(ints = {600, 620, 640})
  void givenANearlyFullDevice_whenItIsConnectedForHalfAMinute_thenTheHubsShowItsRoomAgain(
      int offlineSeconds) {
    disconnect();
    while (retention().roomPercent() >= 15) {
      write();
    }
    fleet.run(Duration.ofSeconds(offlineSeconds));

    hubs.forEach(hub -> fleet.network.join("pump", hub.name()));
    fleet
        .network
        .schedule()
        .runUntil(
            () -> hubs.stream().anyMatch(hub -> device.host().isConnected(hub.id())),
            Duration.ofMinutes(5));
    fleet.run(Duration.ofSeconds(30));
    disconnect();

    assertThat(hubs).map(hub -> readings(hub).size()).containsOnly(written);
    assertThat(retention().roomPercent()).isGreaterThan(85);
    assertThat(hubs).map(OutageBufferTest::shownRoom).allMatch(room -> room > 80);
  }

  @Test
  void givenADeviceThatReachesOnlyOneHub_thenANoteNamesTheOtherHubUntilItIsReached() {
    fleet.run(Duration.ofMinutes(1));
    while (written < 20) {
      write();
    }
    fleet.run(Duration.ofMinutes(10));
    assertThat(shownNotes()).isEmpty();

    fleet.network.part("pump", "hub-b");
    while (retention().roomPercent() > 80) {
      write();
    }
    fleet.run(Duration.ofMinutes(8));

    assertThat(shownNotes())
        .singleElement()
        .asString()
        .startsWith("Reading: new documents await a confirmation: the keeper hub-b cannot");
    fleet.network.join("pump", "hub-b");
    fleet.run(Duration.ofMinutes(2));
    assertThat(shownNotes()).isEmpty();
  }

  private List<String> shownNotes() {
    return SimulatedFleet.find(fleet.hub, "pump").orElseThrow().report().notes();
  }

  @Test
  void givenADeadHub_whenTheDeviceFillsUp_thenTheOtherHubFollowsItsRoomAndTheErrorNamesTheHub() {
    fleet.run(Duration.ofMinutes(1));
    hubs.get(1).kill();
    while (retention().roomPercent() > 50) {
      write();
    }
    fleet.run(Duration.ofSeconds(10));
    assertThat(shownRoom(fleet.hub)).isBetween(45, 55);

    while (retention().fullCause().isEmpty()) {
      write();
    }

    assertThat(retention().fullCause()).contains("hub-b").doesNotContain("12D3Koo");
  }

  @Test
  void givenAFullDeviceWithoutAnyHub_thenTheErrorNamesAHub() {
    fleet.run(Duration.ofMinutes(1));
    disconnect();

    while (retention().fullCause().isEmpty()) {
      write();
    }

    assertThat(retention().fullCause()).containsPattern("hub-[ab]").doesNotContain("12D3Koo");
  }

  private void disconnect() {
    for (SimulatedMember hub : hubs) {
      fleet.network.part("pump", hub.name());
      fleet.network.cut("pump", hub.name());
    }
  }

  private void write() {
    device
        .replica()
        .create(
            "Reading",
            "{\"n\":" + written++ + ",\"note\":\"" + note + "\"}",
            EncryptionChoice.NONE);
    fleet.run(Duration.ofMillis(500));
  }

  private RetentionSummary retention() {
    return device.retention().summaries().get(0);
  }

  private static int shownRoom(SimulatedMember hub) {
    return SimulatedFleet.find(hub, "pump").orElseThrow().report().account().roomPercent();
  }
}
