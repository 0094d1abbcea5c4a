package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device that has turned its size limit over keeps writing through one accident. */
@Tag("slow")
class FullDeviceTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Reading @key(fields: ["site", "at"]) { site: String, at: Int, value: Int, pad: String }
        type State @key(fields: ["site"]) { site: String, seq: Int, pad: String }
      flows:
        - {collection: Reading, direction: up}
        - {collection: State, direction: both}
      retention:
        - {collection: Reading, maxSize: 1MB, writeOnce: true}
        - {collection: State, maxSize: 1MB}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final Random random = new Random(1);
  private SimulatedMember device = fleet.join("pump", "device", Map.of());
  private int written;

  @ParameterizedTest
  @ValueSource(ints = {0, 2_000})
  @Tag("long")
  void givenABackupThatIsSeveralLimitsOld_whenItIsRestored_thenOnlyTheNewestReadingsReturn(
      int beforeBackup) {
    write(beforeBackup);
    var copy = device.disk().copy();
    write(5_000);
    fleet.run(Duration.ofSeconds(10));
    int lastLost = written;

    device.kill();
    device.disk().restore(copy);
    device.start();
    for (int i = 0; i < 20; i++) {
      write(10);
      assertThat(values("value")).doesNotContainNull();
    }
    fleet.run(Duration.ofMinutes(3));

    assertThat(device.exchangedBytes()).as("the state's history has 3 MB").isLessThan(5_000_000);
    assertThat(values("at")).contains(lastLost - 100, lastLost);
    requireQuiet();
  }

  @Test
  @Tag("long")
  void givenAStateWithALongHistory_whenAReplacingDeviceWritesItAtOnce_thenNothingIsReported() {
    write(5_000);
    fleet.run(Duration.ofSeconds(10));

    device = fleet.replace(fleet.hub, device);
    fleet.await("it has the types", () -> device.replica().state().containsKey("State"));
    write(100);
    fleet.run(Duration.ofMinutes(3));

    requireQuiet();
  }

  @Test
  void givenAHubWhoseDiskWasFull_whenItStoresANewReading_thenTheOlderReadingsFollowAtOnce() {
    fleet.hub.disk().setFull(true);
    write(10);
    fleet.run(Duration.ofMinutes(20));
    write(1);
    fleet.run(Duration.ofSeconds(5));

    fleet.hub.disk().setFull(false);
    write(1);
    fleet.run(Duration.ofSeconds(10));

    assertThat(fleet.hub.replica().state().get("Reading")).hasSize(written);
  }

  @Test
  void givenADeviceAtItsLimit_whenItStarts_thenWritersWaitForTheHubForAShortTime() {
    fleet.hub.kill();
    assertThatThrownBy(() -> write(2_000)).hasMessageContaining("size limit");
    var full = device.replica().database().read(it -> it.catalog().requireByName("State"));

    device.stop();
    device.start();

    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> writeAtOnce()))
        .hasMessageContainingAll("size limit", "State");
    assertThat(device.retention().capacity().isFreeing(full)).isTrue();
    fleet.run(Duration.ofSeconds(15));
    assertThat(device.retention().capacity().isFreeing(full)).isFalse();
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      awaitRoom();
      writeAtOnce();
    }
  }

  private void writeAtOnce() {
    written++;
    device
        .replica()
        .execute(
            """
            mutation {
              create_Reading(input: {site: "s", at: %1$d, value: %1$d, pad: "%2$s"}) { at }
              upsert_State(
                filter: {site: {_eq: "s"}}, create: {site: "s", seq: %1$d}, update: {seq: %1$d, pad: "%2$s"}
              ) { seq }
            }\
            """
                .formatted(written, pad()));
    fleet.run(Duration.ofMillis(50));
  }

  /** Waits as long as a writer does, which the one thread of a simulation cannot. */
  private void awaitRoom() {
    for (int i = 0;
        i < 100
            && device.retention().summaries().stream().anyMatch(it -> !it.fullCause().isEmpty());
        i++) {
      fleet.run(Duration.ofMillis(100));
    }
  }

  private String pad() {
    var bytes = new byte[200];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private List<Integer> values(String field) {
    return device.replica().state().get("Reading").stream()
        .map(it -> it.path(field))
        .map((JsonNode it) -> it.isNumber() ? it.intValue() : null)
        .toList();
  }

  private void requireQuiet() {
    assertThat(fleet.hub.replica().state().get("State"))
        .singleElement()
        .returns(written, it -> it.get("seq").intValue());
    assertThat(fleet.hub.replica().state().get("Reading")).hasSize(written);
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).as("%s", check.join()).isEqualTo(FleetCheck.Result.EQUAL);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
    assertThat(fleet.hub.fleet().status().orElseThrow().members())
        .allSatisfy(it -> assertThat(it.report().notes()).isEmpty())
        .allSatisfy(it -> assertThat(it.report().account().warnings()).isEmpty());
  }
}
