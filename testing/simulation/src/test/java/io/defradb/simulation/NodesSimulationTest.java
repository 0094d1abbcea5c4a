package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Runs complete nodes with all simulated failures. {@code -Dnodes.seeds=10000} runs more seeds,
 * from {@code -Dnodes.from=1}; {@code -Dnodes.seed=17} runs a single one.
 */
@Tag("long")
class NodesSimulationTest {
  private static final int STEPS = 60;

  private static NodesSimulation settled(long seed) {
    int size = seed % 50 == 0 ? 24 : 3 + (int) (seed % 5);
    var simulation = new NodesSimulation(seed, size);
    for (int i = 0; i < STEPS; i++) {
      simulation.step();
    }
    simulation.settle();
    return simulation;
  }

  @ParameterizedTest
  @Seeds(name = "nodes", count = 12)
  void givenAnyTrouble_whenAllIsQuiet_thenNodesAreEqualAndNothingIsLost(long seed) {
    NodesSimulation simulation = settled(seed);
    simulation.check();
    assertThat(simulation.commits()).isPositive();
  }

  @Test
  void givenASeed_whenRunAgain_thenTheSameHappens() {
    assertThat(settled(7).fingerprint()).isEqualTo(settled(7).fingerprint());
  }
}
