package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs fleets with joins, revocations, rollouts, partitions and lost hubs. {@code
 * -Dfleet.seeds=10000} runs more seeds, from {@code -Dfleet.from=1}.
 */
@Tag("slow")
class FleetSimulationTest {
  private static final int STEPS = 40;

  private static FleetSimulation run(long seed) {
    var simulation = new FleetSimulation(seed);
    for (int i = 0; i < STEPS; i++) {
      simulation.step();
    }
    return simulation;
  }

  @ParameterizedTest
  @Seeds(name = "fleet", count = 30)
  void givenAnyTrouble_whenAllIsQuiet_thenNothingIsLostAndNoCounterIsDoubled(long seed) {
    run(seed).settleAndCheck();
  }

  @Test
  void givenACommitThatArrivesBeforeItsField_whenTheHubHasTheDescription_thenItShowsTheValue() {
    run(501).settleAndCheck();
  }

  @ParameterizedTest
  @ValueSource(longs = {6827, 7045})
  void givenADocumentFromALaggingHub_whenTheDeviceSwitchesBack_thenItLearnsThatItHasLeft(
      long seed) {
    run(seed).settleAndCheck();
  }

  @Test
  void givenASeed_whenRunAgain_thenTheSameHappens() {
    assertThat(run(7).fingerprint()).isEqualTo(run(7).fingerprint());
  }
}
