package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.FleetCheck.Request;
import io.defradb.fleet.FleetCheck.Result;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the writes of a device against commits that no flow sends to it. */
class OneWayWritesTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Pump { site: String @key mode: String } type Valve { site: String mode: String }"
      flows: [{collection: Pump, direction: up}, {collection: Valve, direction: up}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember device = fleet.join("north", "", Map.of());

  @ParameterizedTest
  @ValueSource(strings = {"Pump", "Valve"})
  void givenACopyOfTheDeviceHasWritten_whenTheDeviceWrites_thenItsValueWins(String type) {
    DocId docId = writeOnACopy(type);

    write(device, type, docId, "overheated");

    fleet.await("the write has won", () -> mode(hub, type).equals("overheated"));
    fleet.run(Duration.ofMinutes(2));
    assertThat(mode(device, type)).isEqualTo("overheated");
    assertThat(device.replication().account().entries()).isEmpty();
    fleet.awaitState(hub, "north", State.OK);
    assertThat(check(Request.ALL)).isEqualTo(Result.EQUAL);
  }

  @Test
  void givenACopyOfTheDeviceHasWritten_whenChecked_thenTheDifferenceIsFoundAndRepaired() {
    writeOnACopy("Pump");
    assertThat(mode(device, "Pump")).isEqualTo("running");

    assertThat(check(Request.ALL)).isEqualTo(Result.DIFFERENT);
    check(Request.ALL.repairing());

    assertThat(mode(device, "Pump")).isEqualTo(mode(hub, "Pump"));
    assertThat(check(Request.ALL)).isEqualTo(Result.EQUAL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Pump", "Valve"})
  void givenTheHubHasWritten_whenAWriteOfTheDeviceLoses_thenTheDeviceIsFailing(String type) {
    DocId docId = create(type);
    IntStream.range(0, 10).forEach(i -> write(hub, type, docId, "office-" + i));

    write(device, type, docId, "overheated");

    fleet.awaitState(hub, "north", State.FAILING);
    assertThat(mode(hub, type)).isEqualTo("office-9");
    assertThat(device.replication().account().entries())
        .singleElement()
        .returns(Reason.REPLACED_DEVICE.label(), AccountEntry::reason)
        .returns(List.of(docId.text()), AccountEntry::samples);
  }

  private DocId create(String type) {
    DocId docId =
        device
            .replica()
            .create(type, "{\"site\":\"north\",\"mode\":\"new\"}", EncryptionChoice.NONE);
    fleet.await("the document has arrived", () -> mode(hub, type).equals("new"));
    return docId;
  }

  /** Runs a copy of the device's disk alongside the device, until it has delivered ten writes. */
  private DocId writeOnACopy(String type) {
    DocId docId = create(type);
    SimulatedDisk.Copy card = device.disk().copy();
    write(device, type, docId, "running");
    fleet.run(Duration.ofMinutes(1));

    SimulatedMember copy = fleet.node("copy");
    copy.useKeyOf(device);
    copy.useIdentityOf(device);
    copy.disk().restore(card);
    copy.start();
    fleet.run(Duration.ofSeconds(10));
    IntStream.range(0, 10).forEach(i -> write(copy, type, docId, "bench-" + i));
    fleet.await("the copy has delivered", () -> mode(hub, type).equals("bench-9"));
    copy.stop();
    fleet.awaitState(hub, "north", State.OK);
    return docId;
  }

  private static void write(SimulatedMember node, String type, DocId docId, String mode) {
    node.replica().update(type, docId, "{\"mode\":\"%s\"}".formatted(mode));
  }

  private static String mode(SimulatedMember node, String type) {
    return node.replica().state().getOrDefault(type, Set.of()).stream()
        .map(it -> it.get("mode").asText())
        .findFirst()
        .orElse("");
  }

  private Result check(Request request) {
    var check = hub.fleet().check(request).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    return check.join().result();
  }
}
