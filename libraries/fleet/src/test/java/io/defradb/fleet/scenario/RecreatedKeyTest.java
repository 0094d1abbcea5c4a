package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests keys that a device creates again, in a type that only flows up. */
@Tag("slow")
class RecreatedKeyTest {
  private static final String YAML =
      """
      name: plants
      schema: "type Pump { name: String @key, speed: Int, generation: Int }"
      flows: [{collection: Pump, direction: up}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember device = fleet.join("pump", "", Map.of());

  private List<DocId> create(int count, int speed) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{\"name\":\"p%d\",\"speed\":%d}".formatted(i, speed))
        .map(json -> device.replica().create("Pump", json, EncryptionChoice.NONE))
        .toList();
  }

  private static void set(SimulatedMember node, List<DocId> pumps, int speed) {
    pumps.forEach(pump -> node.replica().update("Pump", pump, "{\"speed\":" + speed + "}"));
  }

  private static List<Integer> speeds(SimulatedMember node) {
    return node.replica().state().getOrDefault("Pump", Set.of()).stream()
        .map(it -> it.get("speed").asInt())
        .toList();
  }

  private void settle() {
    fleet.run(Duration.ofSeconds(40));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 280})
  void givenATruncatedDevice_whenItCreatesKeysAgain_thenItsWritesWinAndTheRestStaysAway(int count) {
    List<DocId> pumps = create(count + 1, 50);
    set(device, pumps, 51);
    settle();
    device.retention().truncate("Pump", Principal.NODE, false);

    create(count, 1);
    settle();

    assertThat(speeds(device)).hasSize(count).containsOnly(1);
    assertThat(speeds(hub)).filteredOn(speed -> speed != 1).containsExactly(51);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 280})
  void givenATruncatedDevice_whenItCreatesKeysWithTheirFirstValues_thenTheseWin(int count) {
    set(device, create(count + 1, 50), 51);
    settle();
    device.retention().truncate("Pump", Principal.NODE, false);

    create(count, 50);
    settle();

    assertThat(speeds(device)).hasSize(count).containsOnly(50);
    assertThat(speeds(hub)).filteredOn(speed -> speed != 50).containsExactly(51);
    assertThat(device.replication().warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50})
  void givenATypeThatWasDroppedAndAddedAgain_whenAKeyIsCreatedAgain_thenItsWriteWins(int speed) {
    set(device, create(1, 50), 51);
    settle();
    RemovalAtHubTest.drop(device, "Pump");
    device.stop();
    device.start();
    settle();

    create(1, speed);
    settle();

    assertThat(speeds(hub)).containsExactly(speed);
  }

  @Test
  void givenATruncatedDeletion_whenTheKeyIsCreatedEqually_thenTheDeviceKeepsAndReportsIt() {
    device.replica().delete("Pump", create(1, 50).get(0));
    settle();
    device.retention().truncate("Pump", Principal.NODE, false);

    create(1, 50);
    settle();

    assertThat(device.replication().account().entries()).hasSize(1);
    assertThat(device.replica().state().get("Pump"))
        .singleElement()
        .matches(it -> !it.get("_deleted").asBoolean());
  }

  @Test
  void givenAnEqualCreationAndARestart_whenTheTruncatedCommitsReturn_thenTheDeviceHasANote() {
    set(device, create(1, 50), 51);
    settle();
    device.retention().truncate("Pump", Principal.NODE, false);
    hub.stop();
    create(1, 50);
    device.stop();
    device.start();

    hub.start();
    settle();
    settle();

    assertThat(speeds(hub)).containsExactly(51);
    assertThat(device.replication().warnings()).anyMatch(it -> it.cause().equals("lost_write"));
  }

  @Test
  void givenATruncatedDevice_whenItsWriteLosesAgainstTheHub_thenItIsNotRepeated() {
    List<DocId> pumps = create(1, 50);
    settle();
    set(hub, pumps, 60);
    set(hub, pumps, 61);
    device.retention().truncate("Pump", Principal.NODE, false);

    create(1, 1);
    settle();

    assertThat(speeds(hub)).containsExactly(61);
  }

  @Test
  void givenNewGenerations_whenARestoredHubGetsThemBeforeTheDeletions_thenNoNoteStays() {
    List<DocId> pumps = create(12, 0);
    settle();
    SimulatedDisk.Copy backup = hub.disk().copy();
    pumps.forEach(pump -> device.replica().delete("Pump", pump));
    create(12, 1);
    settle();
    hub.kill();
    hub.disk().restore(backup);

    hub.start();
    settle();
    settle();

    assertThat(hub.replication().warnings()).isEmpty();
    assertThat(device.replication().status()).allMatch(it -> it.problems().isEmpty());
  }
}
