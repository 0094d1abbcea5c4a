package io.defradb.interop.operations;

import static java.util.Objects.requireNonNull;

import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Runs routine operations and accidents in random order, with writes between them. The source sends
 * exactly once for odd seeds, and at least once for even seeds.
 *
 * <p>{@code -Doperations.count} sets their number. {@code -Doperations.names=erase,kill-worker}
 * runs just these, in that order. A failed run keeps its folder, which has the logs.
 */
@Tag("long")
class LakeOperationsTest {
  private static final int OPERATIONS_PER_AUDIT = 10;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @ParameterizedTest
  @Seeds(name = "operations", count = 1)
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void givenRandomOperations_whenTheManualsRemediesAreApplied_thenPyIcebergAndDuckDbEqualTheNode(
      int seed) throws Exception {
    System.out.printf("Seed %d runs in %s%n", seed, folder);
    Stack.run(folder, seed % 2 != 0, stack -> run(Scene.on(stack, new Random(seed))));
  }

  private void run(Scene scene) throws Exception {
    Map<String, Operation> operations = new TreeMap<>(new NodeOperations(scene).byName());
    operations.putAll(new KafkaOperations(scene).byName());
    operations.putAll(new CollectionOperations(scene).byName());
    operations.putAll(new TableOperations(scene).byName());
    List<String> plan = plan(operations.keySet(), scene.random());

    scene.schemas().defineAll();
    scene.workload().fill();
    scene.stack().source().create();
    scene.stack().sink().create();
    scene.settle();
    for (int number = 1; number <= plan.size(); number++) {
      String name = plan.get(number - 1);
      System.out.printf("%s operation %d: %s%n", Instant.now(), number, name);
      requireNonNull(operations.get(name), name).run();
      scene.settle();
      if (number % OPERATIONS_PER_AUDIT == 0 || number == plan.size()) {
        audit(scene);
      }
    }
  }

  /** Returns the names in shuffled rounds, so that a run has every kind before it repeats one. */
  private static List<String> plan(Set<String> names, Random random) {
    String chosen = System.getProperty("operations.names");
    if (chosen != null) {
      return List.of(chosen.split(",", -1));
    }
    int count = Integer.getInteger("operations.count", 30);
    List<String> plan = new ArrayList<>();
    while (plan.size() < count) {
      List<String> round = new ArrayList<>(names);
      Collections.shuffle(round, random);
      plan.addAll(round);
    }
    return plan.subList(0, count);
  }

  private void audit(Scene scene) throws Exception {
    var compare = new CompareProgram(scene.stack(), folder.resolve("compare"));
    Map<Dataset, Judge.Outcome> outcomes = scene.judge().assertOtherReadersEqual();
    compare.assertAgrees(outcomes);
    if (outcomes.values().stream().anyMatch(it -> !it.surplus().isEmpty())) {
      compare.repair();
      scene.judge().expectNoKeptRows();
      scene.operator().awaitEquality();
      compare.assertAgrees(scene.judge().assertOtherReadersEqual());
    }
    // A file that another task was writing during an erasure stays for an hour, or until a start.
    scene.stack().sink().restart();
    scene.operator().watchUntil(() -> scene.judge().assertErased(scene.workload().erasedNames()));
  }
}
