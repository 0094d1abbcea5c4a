package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class IdleDeviceTest {
  private final SimulatedFleet fleet =
      new SimulatedFleet(
          1,
          """
          name: plants
          hubs: [{name: hub-a}]
          schema: "type Note { site: String }"
          flows: [{collection: Note, direction: both, filter: 'site = ${label.site}'}]
          """);
  private final SimulatedMember device = fleet.join("north", "", Map.of("site", "north"));

  private MemberStatus.State state() {
    return SimulatedFleet.find(fleet.hub, "north").orElseThrow().state();
  }

  @Test
  void givenNoChanges_thenADeviceReadsItsStoreRarely() {
    fleet.run(Duration.ofMinutes(1));
    long ofReport = device.disk().countReads(() -> device.fleet().status());

    assertThat(device.disk().countReads(() -> fleet.run(Duration.ofMinutes(15))))
        .as("less than a report every five seconds")
        .isLessThan(ofReport * 15 * 12);
    assertThat(state()).isEqualTo(MemberStatus.State.OK);
  }

  @ParameterizedTest
  @ValueSource(ints = {180, 190, 200})
  void givenAnIdleDevice_whenAWriteIsWithheld_thenItsHubKnowsWithinSeconds(int idleSeconds) {
    fleet.run(Duration.ofSeconds(idleSeconds));

    device.replica().create("Note", "{\"site\":\"west\"}", EncryptionChoice.NONE);
    fleet.run(Duration.ofSeconds(6));

    assertThat(state()).isNotEqualTo(MemberStatus.State.OK);
  }
}
