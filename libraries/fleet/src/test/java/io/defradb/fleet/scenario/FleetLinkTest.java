package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the bytes, priorities and rate limits between simulated members of a fleet. */
@Tag("slow")
class FleetLinkTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Reading { value: Int } type Alarm { value: Int }"
      """;

  private static void write(SimulatedMember node, String collection, int count) {
    for (int i = 0; i < count; i++) {
      node.replica().create(collection, "{\"value\":" + i + "}", EncryptionChoice.NONE);
    }
  }

  private static int count(SimulatedMember node, String collection) {
    return node.replica().state().get(collection).size();
  }

  @Test
  void givenABacklogAndARestart_whenTheDeviceReconnects_thenTheHubDoesNotListItsDocumentsBack() {
    var fleet = new SimulatedFleet(1, YAML);
    fleet.network.delay(Duration.ofMillis(100), Duration.ofMillis(100));
    SimulatedMember device = fleet.join("device", "", Map.of());
    fleet.run(Duration.ofSeconds(10));
    fleet.network.limitRate(20_000);
    write(device, "Reading", 1_500);
    device.kill();
    device.start();

    fleet.run(Duration.ofMinutes(3));

    assertThat(count(fleet.hub, "Reading")).isEqualTo(1_500);
    assertThat(device.host().traffic().sentBytes() / 1_500).isLessThan(130);
    assertThat(device.host().traffic().receivedBytes() / 1_500).isLessThan(20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenADeliveredBacklog_whenANodeReturnsLater_thenTheHubDoesNotListItsDocumentsBack(
      boolean isHub) {
    var fleet = new SimulatedFleet(1, YAML);
    SimulatedMember device = fleet.join("device", "", Map.of());
    fleet.run(Duration.ofSeconds(10));
    write(device, "Reading", 1_500);
    fleet.run(Duration.ofSeconds(isHub ? 5 : 30));
    assertThat(count(fleet.hub, "Reading")).isEqualTo(1_500);

    SimulatedMember returning = isHub ? fleet.hub : device;
    returning.kill();
    fleet.run(Duration.ofMinutes(2));
    returning.start();
    write(device, "Alarm", 1);
    fleet.run(Duration.ofMinutes(5));

    assertThat(count(fleet.hub, "Alarm")).isEqualTo(1);
    assertThat(device.host().traffic().receivedBytes() / 1_500).isLessThan(20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAFlowWithARate_whenItHasABacklog_thenItIsSlowAndAnotherFlowPasses(boolean isUp) {
    String flows =
        """
        flows:
          - {collection: Reading, direction: both, priority: low, rate: 1KB/s}
          - {collection: Alarm, direction: both, priority: high}
        """;
    var fleet = new SimulatedFleet(1, YAML + flows);
    SimulatedMember device = fleet.join("device", "", Map.of());
    SimulatedMember writer = isUp ? device : fleet.hub;
    SimulatedMember reader = isUp ? fleet.hub : device;
    fleet.run(Duration.ofSeconds(10));
    write(writer, "Reading", 300);
    write(writer, "Alarm", 100);

    fleet.run(Duration.ofSeconds(10));

    assertThat(count(reader, "Alarm")).isEqualTo(100);
    assertThat(count(reader, "Reading")).isBetween(30, 200);
    fleet.await("the limited flow is complete", () -> count(reader, "Reading") == 300);
  }
}
