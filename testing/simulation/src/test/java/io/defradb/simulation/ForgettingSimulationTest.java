package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.testing.Seeds;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Runs the {@link ForgettingSimulation}. {@code -Dforgetting.seeds=10000} runs more seeds, from
 * {@code -Dforgetting.from=1}.
 */
@Tag("slow")
class ForgettingSimulationTest {
  private static final int STEPS = 80;

  private static ForgettingSimulation run(long seed) {
    var simulation = new ForgettingSimulation(seed);
    for (int i = 0; i < STEPS; i++) {
      simulation.step();
    }
    simulation.settleAndCheck();
    return simulation;
  }

  @ParameterizedTest
  @Seeds(name = "forgetting", count = 50)
  void givenDevicesThatForget_whenAllIsQuiet_thenTheirDocumentsEqualThoseOfTheHub(long seed) {
    run(seed);
  }

  @Test
  void givenAFewSeeds_thenDocumentsWereEvictedAndErasedAndHistoriesCut() {
    List<ForgettingSimulation> runs =
        LongStream.range(1, 11).mapToObj(ForgettingSimulationTest::run).toList();

    assertThat(runs.stream().mapToLong(run -> run.total(Figure.EVICTED_DOCUMENTS)).sum())
        .isGreaterThan(10);
    assertThat(runs.stream().mapToLong(run -> run.total(Figure.CUT_COMMITS)).sum())
        .isGreaterThan(100);
    assertThat(runs.stream().mapToInt(ForgettingSimulation::countOrders).sum()).isGreaterThan(5);
  }
}
