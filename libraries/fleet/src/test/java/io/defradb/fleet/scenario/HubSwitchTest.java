package io.defradb.fleet.scenario;

import static io.defradb.fleet.scenario.SiteReadings.NORTH;
import static io.defradb.fleet.scenario.SiteReadings.count;
import static io.defradb.fleet.scenario.SiteReadings.created;
import static io.defradb.fleet.scenario.SiteReadings.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A device with a history of its own switches between two hubs. */
@Tag("slow")
class HubSwitchTest {
  private static final int HISTORY = 600;

  /** The CIDs of the history alone have 21,600 bytes. */
  private static final int SWITCH_BYTES_MAX = 15_000;

  private final SimulatedFleet fleet = new SimulatedFleet(1, SiteReadings.YAML, true);
  private final SimulatedMember first = fleet.hub;
  private final SimulatedMember second = fleet.joinHub("hub-b");
  private SimulatedMember device;
  private int written;

  @BeforeEach
  void writeHistory() {
    fleet.network.part("north", "hub-b");
    device = fleet.join("north", "", NORTH);
    IntStream.range(0, HISTORY).forEach(any -> writeAt(device));
    writeForAWhile();
  }

  private void writeAt(SimulatedMember member) {
    write(member, "north", written++);
  }

  /** A device stores its positions several times per hour. */
  private void writeForAWhile() {
    for (int i = 0; i < 9; i++) {
      writeAt(device);
      fleet.run(Duration.ofMinutes(5));
    }
  }

  /** Returns the bytes until device and hub have all readings, including a new one of each. */
  private long switchTo(SimulatedMember hub) {
    long before = device.exchangedBytes();
    writeAt(hub);
    writeAt(device);
    fleet.await("both have all readings", () -> count(device) == written && count(hub) == written);
    fleet.run(Duration.ofSeconds(10));
    return device.exchangedBytes() - before;
  }

  @Test
  void whenItSwitchesBackAndForth_thenNeitherSideNamesTheHistory() {
    first.kill();
    fleet.network.join("north", "hub-b");
    assertThat(switchTo(second)).isLessThan(SWITCH_BYTES_MAX);

    fleet.network.part("north", "hub-a");
    first.start();
    IntStream.range(0, HISTORY).forEach(any -> writeAt(device));
    writeForAWhile();
    second.kill();
    fleet.network.join("north", "hub-a");
    assertThat(switchTo(first)).isLessThan(SWITCH_BYTES_MAX);
  }

  @Test
  void givenThatTheHubsWereParted_thenWhatEachHubLackedArrives() {
    fleet.network.part("hub-a", "hub-b");
    writeAt(second);
    writeForAWhile();
    first.kill();
    fleet.network.join("north", "hub-b");

    assertThat(switchTo(second)).isLessThan(SWITCH_BYTES_MAX);
  }

  @Test
  void givenThatOnlyTheLostHubHadMovedAReadingAway_thenTheDeviceGetsItsChangeLater() {
    fleet.network.part("hub-a", "hub-b");
    DocId docId = second.replica().database().read(it -> it.commits().allHeads().next().docId());
    first.replica().update("Reading", docId, "{\"site\":\"south\"}");
    fleet.run(Duration.ofSeconds(10));
    second.replica().update("Reading", docId, "{\"value\":-1}");
    writeForAWhile();
    first.kill();
    fleet.network.join("north", "hub-b");

    switchTo(second);
    fleet.await(
        "the device has the change",
        () ->
            device.replica().state().get("Reading").stream()
                .anyMatch(it -> it.get("value").asInt() == -1));
  }

  @Test
  void givenAThirdHubThatJoinsLate_thenItGetsTheOldestReadingsFirstAndTheDeviceContinuesThere() {
    IntStream.range(0, HISTORY).forEach(any -> writeAt(device));
    fleet.await("both hubs have all readings", () -> count(second) == written);
    SimulatedFleet.apply(first, SiteReadings.YAML.replace("hub-b}", "hub-b}, {name: hub-c}"));
    fleet.network.part("north", "hub-c");
    fleet.network.part("hub-b", "hub-c");
    SimulatedMember third = fleet.joinHub("hub-c");
    writeForAWhile();
    assertThat(created(third).subList(0, 100)).isSubsetOf(created(first).subList(0, HISTORY));
    first.kill();
    second.kill();
    fleet.network.join("north", "hub-c");

    assertThat(switchTo(third)).isLessThan(SWITCH_BYTES_MAX);
  }

  @Test
  void givenThatItWasOffline_thenItGetsWhatBothHubsHaveReceivedMeanwhile() {
    fleet.network.part("north", "hub-a");
    writeAt(first);
    writeAt(second);
    writeForAWhile();
    first.kill();
    fleet.network.join("north", "hub-b");

    assertThat(switchTo(second)).isLessThan(SWITCH_BYTES_MAX);
  }
}
