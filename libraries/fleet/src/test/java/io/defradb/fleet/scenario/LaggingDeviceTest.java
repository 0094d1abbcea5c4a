package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device is not ok while changes for it have waited at its hub for over a minute. */
@Tag("slow")
class LaggingDeviceTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Manual { page: Int, text: String }"
      flows: [{collection: Manual, direction: down, filter: page >= 0}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember pump = fleet.join("pump", "", Map.of());

  LaggingDeviceTest() {
    fleet.run(Duration.ofSeconds(20));
  }

  private void createManuals(int from, int to) {
    for (int page = from; page < to; page++) {
      String text = new BigInteger(32_000, new Random(page)).toString(36);
      String json = "{\"page\":%d,\"text\":\"%s\"}".formatted(page, text);
      hub.replica().create("Manual", json, EncryptionChoice.NONE);
    }
  }

  private int countManuals() {
    return pump.replica().state().get("Manual").size();
  }

  private static State state(SimulatedMember viewer) {
    return SimulatedFleet.find(viewer, "pump").orElseThrow().state();
  }

  private void assertNotOkUntilItHas(int manuals) {
    for (int seconds = 0; seconds < 600 && countManuals() < manuals; seconds++) {
      assertThat(List.of(state(hub), state(pump)))
          .as("after %d seconds", seconds)
          .doesNotContain(State.OK);
      fleet.run(Duration.ofSeconds(1));
    }
    fleet.awaitState(hub, "pump", State.OK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenChangesOfItsFlowOrOfANewFlow_whenTheDeviceReturns_thenItLagsUntilItHasThem(
      boolean isFlowNew) {
    pump.kill();
    if (isFlowNew) {
      SimulatedFleet.apply(hub, YAML.replace("page >= 0", "page < 0"));
    }
    createManuals(-10, 10);
    fleet.run(Duration.ofMinutes(2));
    fleet.network.limitRate(2_000);

    pump.start();

    assertNotOkUntilItHas(10);
  }

  @Test
  void givenChangesThatWaitBehindASlowPage_whenThatPageHasArrived_thenTheDeviceStillLags() {
    fleet.network.limitRate(2_000);
    createManuals(0, 40);
    fleet.run(Duration.ofSeconds(3));

    createManuals(40, 50);
    fleet.run(Duration.ofSeconds(65));

    assertThat(countManuals()).isLessThan(40);
    assertNotOkUntilItHas(50);
  }

  @Test
  void givenADeviceThatLacksNothing_whenItRestarts_thenItIsOkWithinASecond() {
    fleet.network.delay(Duration.ofMillis(10), Duration.ofMillis(20));
    pump.stop();
    pump.start();

    fleet.run(Duration.ofSeconds(1));

    assertThat(state(hub)).isEqualTo(State.OK);
  }
}
