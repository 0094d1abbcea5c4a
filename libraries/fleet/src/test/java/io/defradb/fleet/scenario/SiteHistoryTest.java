package io.defradb.fleet.scenario;

import static io.defradb.fleet.scenario.SiteReadings.NORTH;
import static io.defradb.fleet.scenario.SiteReadings.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A device that evicts joins a site which has more readings than it keeps. */
@Tag("slow")
class SiteHistoryTest {
  /** A named document takes at least 55 bytes. */
  private static final int CHECK_BYTES_MAX = 10_000;

  /** The documents of a page arrive in any order. */
  private static final int PAGE = 256;

  private final SimulatedFleet fleet = new SimulatedFleet(1, SiteReadings.YAML, true);
  private int written;

  private void retain(String rule) {
    SimulatedFleet.apply(
        fleet.hub,
        SiteReadings.YAML + "retention: [{collection: Reading, confirmations: 1, " + rule + "}]");
  }

  private void writeAt(SimulatedMember member, int count) {
    for (int i = 0; i < count; i++) {
      write(member, "north", written++);
      if (i % 100 == 99) {
        fleet.run(Duration.ofSeconds(2));
      }
    }
  }

  /** Returns the number of readings, which must be the newest. */
  private int countNewest(SimulatedMember device) {
    fleet.run(Duration.ofMinutes(1));
    List<Integer> values =
        device.replica().state().get("Reading").stream()
            .map(it -> it.get("value").asInt())
            .sorted()
            .toList();
    assertThat(values).endsWith(written - 1).allMatch(it -> it >= written - values.size() - PAGE);
    return values.size();
  }

  private FleetCheck check(SimulatedMember device) {
    CompletableFuture<FleetCheck> check = device.fleet().check(FleetCheck.Request.ALL);
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).as("%s", check.join()).isEqualTo(FleetCheck.Result.EQUAL);
    return check.join();
  }

  private void assertCheapCheck(SimulatedMember device) {
    long before = device.exchangedBytes();
    check(device);
    assertThat(device.exchangedBytes() - before).isLessThan(CHECK_BYTES_MAX);
    fleet.awaitState(fleet.hub, "north", MemberStatus.State.OK);
  }

  @Test
  void givenASizeLimit_thenItKeepsTheNewestReadingsAndItsChecksNameNoOthers() {
    retain("maxSize: 1MB");
    writeAt(fleet.hub, 4_000);

    SimulatedMember device = fleet.join("north", "", NORTH);

    assertThat(countNewest(device)).isBetween(500, 2_000);
    assertCheapCheck(device);

    writeAt(device, 2_200);

    assertThat(countNewest(device)).isLessThan(2_200);
    assertCheapCheck(device);
  }

  @Test
  void givenABacklogOfTwiceTheLimit_whenMarkersExpireDuringItsTransfer_thenTheRestStillArrives() {
    retain("maxSize: 1MB");
    SimulatedMember device = fleet.join("north", "", NORTH);
    writeAt(fleet.hub, 1);
    assertThat(countNewest(device)).isOne();
    device.kill();
    writeAt(fleet.hub, 5_000);

    device.start();

    assertThat(countNewest(device)).isGreaterThan(500);
    assertThat(device.replication().warnings()).isEmpty();
    // The oldest marker can be within a page, whose other documents the check then names.
    assertThat(check(device).comparisons().get(0).report().counts().values())
        .allMatch(count -> count < PAGE);
    fleet.awaitState(fleet.hub, "north", MemberStatus.State.OK);
  }

  @Test
  void givenAnAge_thenOnlyTheYoungerReadingsArriveAndAnOldOneWhenItChanges() {
    retain("evictAfter: 10m");
    writeAt(fleet.hub, 1_100);
    fleet.run(Duration.ofMinutes(11));
    writeAt(fleet.hub, 300);

    SimulatedMember device = fleet.join("north", "", NORTH);

    assertThat(countNewest(device)).isBetween(300, 301);
    assertCheapCheck(device);

    var oldest = fleet.hub.replica().log(0).stream().filter(it -> it.docId() != null).findFirst();
    fleet.hub.replica().update("Reading", oldest.orElseThrow().docId(), "{\"value\":-1}");

    fleet.await(
        "the changed reading has arrived",
        () ->
            device.replica().state().get("Reading").stream()
                .anyMatch(it -> it.get("value").asInt() == -1));
  }

  @Test
  void givenRoomForAll_thenAllReadingsArriveAndTheOldestFirst() {
    retain("maxSize: 1MB");
    writeAt(fleet.hub, 600);

    SimulatedMember device = fleet.join("north", "", NORTH);

    assertThat(countNewest(device)).isEqualTo(600);
    assertThat(SiteReadings.created(device).subList(0, PAGE))
        .hasSameElementsAs(SiteReadings.created(fleet.hub).subList(0, PAGE));
  }
}
