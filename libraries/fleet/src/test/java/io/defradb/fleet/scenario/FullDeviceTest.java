package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A device that has turned its size limit over keeps writing through one accident. */
@Tag("slow")
class FullDeviceTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Reading @key(fields: ["site", "at"]) { site: String, at: DateTime, value: Int, pad: String }
        type State @key(fields: ["site"]) { site: String, seq: Int, mode: String, n: Int @crdt(type: pncounter), pad: String }
      flows:
        - {collection: Reading, direction: up}
        - {collection: State, direction: %s}
      retention:
        - {collection: Reading, maxSize: 1MB, writeOnce: true}
        - {collection: State, maxSize: 1MB}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML.formatted("up"), true);
  private final Random random = new Random(1);
  private SimulatedMember device = fleet.join("pump", "device", Map.of());
  private int written;
  private int updates;

  @ParameterizedTest
  @CsvSource({"0, up", "2000, up", "2000, both"})
  @Tag("long")
  void givenABackupThatIsSeveralLimitsOld_whenItIsRestored_thenOnlyTheNewestReadingsReturn(
      int beforeBackup, String direction) {
    SimulatedFleet.apply(fleet.hub, YAML.formatted(direction));
    write(beforeBackup);
    var copy = device.disk().copy();
    write(5_000);
    fleet.run(Duration.ofSeconds(10));
    int lastLost = written;

    device.kill();
    device.disk().restore(copy);
    fleet.network.part("pump", "hub-a");
    device.start();
    write(5);
    fleet.network.join("pump", "hub-a");
    Set<Integer> shown = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      write(10);
      shown.addAll(values());
    }
    fleet.run(Duration.ofMinutes(3));

    assertThat(device.exchangedBytes()).as("the lost commits have 5 MB").isLessThan(2_500_000);
    assertThat(shown)
        .doesNotContainNull()
        .contains(lastLost - 200, lastLost)
        .doesNotContain(lastLost - 1_000);
    requireQuiet();
  }

  @ParameterizedTest
  @ValueSource(strings = {"up", "both"})
  @Tag("long")
  void givenAStateWithALongHistory_whenAReplacingDeviceWritesItAtOnce_thenItSkipsTheHistory(
      String direction) {
    SimulatedFleet.apply(fleet.hub, YAML.formatted(direction));
    write(5_000);
    fleet.run(Duration.ofSeconds(10));

    fleet.network.limitRate(100_000);
    device = fleet.replace(fleet.hub, device);
    fleet.await("it has the types", () -> device.replica().state().containsKey("State"));
    write(100);
    fleet.run(Duration.ofMinutes(3));

    assertThat(device.exchangedBytes()).as("the history has 3 MB").isLessThan(300_000);
    SimulatedFleet.apply(fleet.hub, withSecondHub(YAML.formatted(direction)));
    fleet.joinHub("hub-b");
    fleet.run(Duration.ofMinutes(2));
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void givenADeadHub_whenItIsRevoked_thenTheRoomStaysOnlyWithOneConfirmation(boolean isOneEnough) {
    String yaml = withSecondHub(YAML.formatted("up"));
    SimulatedFleet.apply(fleet.hub, yaml);
    SimulatedMember second = fleet.joinHub("hub-b");
    write(1_000);
    second.kill();

    if (isOneEnough) {
      SimulatedFleet.apply(fleet.hub, yaml.replace("1MB", "1MB, confirmations: 1"));
    }
    fleet.hub.fleet().revoke("hub-b", true, Confirmation.GIVEN);
    fleet.run(Duration.ofMinutes(2));

    MemberReport report = SimulatedFleet.find(fleet.hub, "pump").orElseThrow().report();
    assertThat(report.account().roomPercent() > 70).isEqualTo(isOneEnough);
    assertThat(report.toString().contains("set `confirmations: 1`")).isEqualTo(!isOneEnough);
  }

  @Test
  @Tag("long")
  void givenARestoredHub_whenTheDeviceReturnsToItAndKeepsWriting_thenNoWriteIsRejected() {
    String yaml = withSecondHub(YAML.formatted("up")).replace("1MB", "1MB, confirmations: 1");
    SimulatedFleet.apply(fleet.hub, yaml);
    fleet.joinHub("hub-b");
    write(4_000);
    var copy = fleet.hub.disk().copy();
    write(500);
    fleet.hub.kill();
    write(1_000);

    fleet.hub.disk().restore(copy);
    fleet.network.delay(Duration.ofMillis(500), Duration.ofMillis(600));
    fleet.hub.start();
    write(2_500);
    fleet.run(Duration.ofMinutes(3));

    assertThat(fleet.hub.replica().state().get("Reading")).hasSize(written);
  }

  @Test
  @Tag("long")
  void givenANewIndex_whenItFillsTheLimitForAMoment_thenTheRoomDoesNotDip() {
    write(2_000);
    String indexed =
        YAML.formatted("up")
            .replace("value: Int, pad: String", "value: Int @index, pad: String @index");

    fleet.network.delay(Duration.ofMillis(100), Duration.ofMillis(200));

    SimulatedFleet.apply(fleet.hub, indexed);

    for (int i = 0; i < 2_000; i++) {
      fleet.run(Duration.ofMillis(10));
      assertThat(device.retention().summaries()).allMatch(it -> it.roomPercent() > 70);
    }
  }

  private static String withSecondHub(String yaml) {
    return yaml.replace("{name: hub-a}", "{name: hub-a}, {name: hub-b}");
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      awaitRoom();
      writeAtOnce();
    }
  }

  private void writeAtOnce() {
    written++;
    updates += isStateAbsent() ? 0 : 1;
    device
        .replica()
        .execute(
            """
            mutation {
              create_Reading(input: {site: "s", at: "%3$s", value: %1$d, pad: "%2$s"}) { at }
              upsert_State(
                filter: {site: {_eq: "s"}}, create: {site: "s", seq: %1$d, mode: "on"}, update: {seq: %1$d, n: 1, pad: "%2$s"}
              ) { seq }
            }\
            """
                .formatted(written, pad(), Instant.ofEpochSecond(written)));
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

  private boolean isStateAbsent() {
    try (Transaction transaction = device.replica().database().begin(true);
        DocumentCursor states =
            transaction
                .documents(Principal.NODE)
                .scan(transaction.catalog().requireByName("State"), null, false)) {
      return states.next() == null;
    }
  }

  private String pad() {
    var bytes = new byte[200];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private List<Integer> values() {
    return device.replica().state().get("Reading").stream()
        .map(it -> it.path("value"))
        .map((JsonNode it) -> it.isNumber() ? it.intValue() : null)
        .toList();
  }

  private void requireQuiet() {
    assertThat(fleet.hub.replica().state().get("State"))
        .singleElement()
        .returns(written, it -> it.get("seq").intValue())
        .returns(updates, it -> it.get("n").intValue())
        .isEqualTo(device.replica().state().get("State").iterator().next());
    assertThat(fleet.hub.replica().state().get("Reading")).hasSize(written);
    List<LogEntry> log = fleet.hub.replica().log(0);
    assertThat(log.subList(log.size() - 10, log.size()))
        .flatExtracting(LogEntry::conflicts)
        .isEmpty();
    var check = fleet.hub.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).as("%s", check.join()).isEqualTo(FleetCheck.Result.EQUAL);
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
    assertThat(fleet.hub.fleet().status().orElseThrow().members())
        .allSatisfy(it -> assertThat(it.report().notes()).isEmpty())
        .allSatisfy(it -> assertThat(it.report().account().warnings()).isEmpty());
  }
}
