package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.file.FileTrees;
import io.defradb.node.backup.RandomHistory.Step;
import io.defradb.node.testing.ClosedNode;
import io.defradb.testing.SeedRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores random histories to random points, and compares the node with a model. {@code
 * -Drestore.minutes=N} runs consecutive seeds for that time.
 */
@Tag("long")
@Tag("seeded")
class RestoreModelTest {
  private static final SeedRange SEEDS = SeedRange.of("restore", 1, 2);

  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void givenARandomHistory_whenRestoredToAPoint_thenItEqualsTheModelLessWhatHasEndedOrIsRejected(
      @TempDir Path folder) throws Exception {
    Integer minutes = Integer.getInteger("restore.minutes");
    long start = System.nanoTime();
    IntStream seeds =
        minutes == null
            ? SEEDS.stream()
            : IntStream.iterate(
                SEEDS.first(),
                seed -> System.nanoTime() - start < TimeUnit.MINUTES.toNanos(minutes),
                seed -> seed + 1);
    for (int seed : (Iterable<Integer>) seeds::iterator) {
      Path own = folder.resolve("seed");
      run(seed, own);
      FileTrees.delete(own);
      counts.merge("histories", 1, Integer::sum);
    }
    System.out.println(counts);
  }

  private void run(int seed, Path folder) throws Exception {
    var random = new Random(seed);
    List<Step> steps = List.of();
    try {
      InProcessCli cli;
      try (var node = new ClosedNode(folder.resolve("node"))) {
        var history = new RandomHistory(node, random);
        steps = history.steps;
        history.run(70);
        cli = node.cli;
        assertThat(RandomHistory.observe(node))
            .containsExactlyInAnyOrderElementsOf(steps.get(steps.size() - 1).facts());
      }
      steps.forEach(step -> counts.merge(step.operation().split("[ _]", 2)[0], 1, Integer::sum));
      for (int i = 0; i < 3; i++) {
        restore(cli, "restored" + i, steps, random.nextInt(steps.size() - 1), i == 0);
      }
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "-Drestore.seed=" + seed + " after " + steps.stream().map(Step::operation).toList(),
          failure);
    }
  }

  private void restore(InProcessCli cli, String root, List<Step> steps, int chosen, boolean isBySeq)
      throws Exception {
    long seq = steps.get(chosen).seq();
    // A sequence number stands for all steps until the next entry of the log.
    int first = isBySeq ? (int) steps.stream().filter(it -> it.seq() < seq).count() : chosen;
    int last = isBySeq ? (int) steps.stream().filter(it -> it.seq() <= seq).count() - 1 : chosen;
    int backup =
        IntStream.range(isBySeq ? first : first + 1, steps.size())
            .filter(i -> steps.get(i).backup() > 0)
            .findFirst()
            .orElseThrow();
    String restore = "backup restore target --rootdir " + root;
    InProcessCli.Ran ran =
        cli.run(restore + " --as-of " + (isBySeq ? seq : steps.get(chosen).time()));
    if (ran.exit() == 0) {
      counts.merge("exact", 1, Integer::sum);
      compare(cli.folder().resolve(root), steps, first, Math.min(last, backup));
      return;
    }
    counts.merge("rejected", 1, Integer::sum);
    assertThat(ran.error()).contains("cannot be taken back");
    // If the entry of a sequence number is removed, its time is unknown.
    assertThat(steps.subList(isBySeq ? 0 : first + 1, backup + 1))
        .as("the cause of %s after step %d", ran.err(), first)
        .anyMatch(Step::isIrreversible);
    int earlier = steps.get(backup).backup() - 1;
    assertThat(ran.err()).contains(earlier == 0 ? "no earlier backup" : "--backup " + earlier);
    if (earlier > 0) {
      cli.run(restore + " --backup " + earlier).ok();
      int point = steps.stream().map(Step::backup).toList().indexOf(earlier);
      compare(cli.folder().resolve(root), steps, point, point);
    }
  }

  /**
   * Requires the facts of a step from {@code first} to {@code last}. A right that has ended since
   * may exist only if it was granted again.
   */
  private static void compare(Path root, List<Step> steps, int first, int last) throws Exception {
    try (var node = new ClosedNode(root)) {
      Set<String> found = RandomHistory.observe(node);
      assertThat(IntStream.rangeClosed(first, last).boxed())
          .anySatisfy(point -> {
            Set<String> required = new TreeSet<>(steps.get(point).facts());
            Set<String> allowed = new TreeSet<>(required);
            for (Step step : steps.subList(point + 1, steps.size())) {
              Predicate<String> hasEnded =
                  fact -> step.ended().stream().anyMatch(it -> (fact + " ").startsWith(it + " "));
              steps.get(point).facts().stream()
                  .filter(step.facts()::contains)
                  .forEach(allowed::add);
              required.removeIf(hasEnded);
              allowed.removeIf(hasEnded);
            }
            assertThat(required.stream().filter(it -> !found.contains(it)))
                .as("missing in %s", root.getFileName())
                .isEmpty();
            assertThat(found.stream().filter(it -> !allowed.contains(it)))
                .as("surplus in %s", root.getFileName())
                .isEmpty();
          });
      repeatUndone(node, steps.subList(last + 1, steps.size()), last + 1, found);
      node.cli.run("verify --url " + node.node.url()).ok();
    }
  }

  /**
   * Adds an undone field again, and lets another user create the undone keys that were not erased.
   */
  private static void repeatUndone(
      ClosedNode node, List<Step> later, int firstNumber, Set<String> found) throws Exception {
    if (!found.contains("type A")) {
      return;
    }
    for (int i = 0; i < later.size(); i++) {
      int n = firstNumber + i;
      String operation = later.get(i).operation();
      if (operation.equals("field A")) {
        RandomHistory.addField(node, "A", "f" + n);
        assertThat(node.graphql(node.owner, "{A{f" + n + "}}").get("data").findValues("f" + n))
            .allMatch(JsonNode::isNull);
      } else if (operation.startsWith("create_A")
          && later.stream().noneMatch(it -> it.operation().equals("erase A " + n))) {
        assertThat(
                node.graphql(
                        node.token(RandomHistory.READER),
                        "mutation{create_A(input:{n:" + n + "}){n}}")
                    .path("errors"))
            .isEmpty();
      }
    }
  }
}
