package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.SeedRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs simulations with many seeds. {@code -Dsimulation.seeds=300} sets their number, {@code
 * -Dsimulation.from=17} the first one. A failure names its seed. The results are written to {@code
 * target/simulation.md}.
 */
@Tag("slow")
@Tag("seeded")
class SimulationTest {
  private static final SeedRange SEEDS = SeedRange.of("simulation", 1, 16);
  private static final int AT_ONCE = 4;
  private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(3);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void givenErrorsOfEveryKind_whenAllIsQuiet_thenNothingIsLostAndNothingDoubled() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    var isDone = new CountDownLatch(1);
    try (var node = new RestartingNode(folder)) {
      Future<Integer> restarts =
          Executors.newSingleThreadExecutor().submit(() -> restartUntil(isDone, node));
      List<Future<Simulation.Report>> runs = new ArrayList<>();
      for (int seed : SEEDS.stream().toArray()) {
        runs.add(threads.submit(() -> new Simulation(seed, node).run()));
      }
      List<Simulation.Report> reports = new ArrayList<>();
      List<Throwable> failures = new ArrayList<>();
      for (Future<Simulation.Report> run : runs) {
        try {
          reports.add(run.get());
        } catch (ExecutionException e) {
          failures.add(e.getCause());
        }
      }
      isDone.countDown();
      write(reports, restarts.get());
      assertThat(failures).isEmpty();
      assertThat(reports).hasSize(SEEDS.count());
    } finally {
      threads.shutdownNow();
    }
  }

  private static int restartUntil(CountDownLatch isDone, RestartingNode node)
      throws InterruptedException {
    int restarts = 0;
    long pause = BETWEEN_RESTARTS.toNanos();
    while (!isDone.await(pause, TimeUnit.NANOSECONDS)) {
      long begin = System.nanoTime();
      node.restart();
      long taken = System.nanoTime() - begin;
      pause = Math.max(BETWEEN_RESTARTS.toNanos(), 3 * taken); // a slow machine makes progress, too
      restarts++;
    }
    return restarts;
  }

  private static void write(List<Simulation.Report> reports, int restarts) throws Exception {
    var text =
        new StringBuilder(
            "| seed | records | documents | dead letters | events | tasks killed | faults |\n"
                + "|---|---|---|---|---|---|---|\n");
    for (Simulation.Report report : reports) {
      text.append(
          String.format(
              "| %d | %d | %d | %d | %d | %d | %d |%n",
              report.seed(),
              report.records(),
              report.documents(),
              report.deadLetters(),
              report.events(),
              report.restarts(),
              report.faults()));
    }
    text.append("\nThe node was restarted ").append(restarts).append(" times meanwhile.\n");
    Files.createDirectories(Path.of("target"));
    Files.writeString(Path.of("target/simulation.md"), text);
  }
}
