package io.defradb.simulation;

import io.defradb.db.verify.Finding;
import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.judge.Judge;
import io.defradb.simulation.judge.Statuses;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Trace;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of a whole system. Its features act in random order, then all faults end, and the world
 * must settle. The seed and the features determine everything.
 */
final class Simulation {
  private static final int STEPS = Integer.getInteger("system.steps", 70);
  private static final Duration LOOK = Duration.ofSeconds(5);

  private final long seed;
  private final World world;
  private final Judge judge;
  private final Map<Catalog, Feature> features = new EnumMap<>(Catalog.class);
  private Verdict verdict = new Verdict();

  /**
   * The result of a run.
   *
   * @param effective the features that have taken effect
   * @param failure {@code null} if the run has passed
   */
  record Result(
      long seed,
      Set<Catalog> features,
      Set<Catalog> effective,
      String trace,
      @Nullable Throwable failure) {
    /** Returns the kind of the failure, which is equal for runs that fail alike; empty = none. */
    String rule() {
      return failure instanceof Violation violation
          ? violation.rule()
          : failure == null ? "" : failure.getClass().getName();
    }
  }

  private Simulation(long seed, Set<Catalog> chosen) {
    this.seed = seed;
    world = new World(seed);
    judge = new Judge(world);
    chosen.forEach(it -> features.put(it, it.create(world, seed, features)));
  }

  static Result run(long seed, Set<Catalog> features) {
    var simulation = new Simulation(seed, features);
    Throwable failure = null;
    try {
      simulation.run();
    } catch (AssertionError | RuntimeException thrown) {
      failure = thrown;
    } finally {
      simulation.features.values().forEach(Feature::close);
    }
    Trace trace = simulation.world.trace;
    Set<Catalog> effective = EnumSet.noneOf(Catalog.class);
    features.stream().filter(each -> trace.hasActed(each.toString())).forEach(effective::add);
    return new Result(seed, features, effective, trace.toString(), failure);
  }

  /** Removes one feature after the other from a failed run, as long as it fails alike. */
  static Result shrink(Result failed) {
    Result smallest = failed;
    for (Catalog omitted : failed.features()) {
      Set<Catalog> fewer = EnumSet.copyOf(smallest.features());
      if (fewer.remove(omitted)) {
        Result result = run(failed.seed(), Catalog.fitting(fewer));
        smallest = result.rule().equals(failed.rule()) ? result : smallest;
      }
    }
    return smallest;
  }

  private void run() {
    each(Feature::prepare);
    world.trace.as("operator", world::populate);
    each(Feature::begin);
    // The lake has its own steps, so that the other features act at the same times without it.
    List<Catalog> lots = lots(it -> !it.isOfLake());
    List<Catalog> lakeLots = lots(Catalog::isOfLake);
    var dice = new Dice(seed, "steps");
    var lakeDice = new Dice(seed, "steps of the lake");
    for (int i = 0; i < STEPS; i++) {
      act(dice.of(lots));
      if (!lakeLots.isEmpty() && lakeDice.oneIn(2)) {
        act(lakeDice.of(lakeLots));
      }
      pass(
          dice.oneIn(2 * STEPS)
              ? dice.upToSeconds(150)
              : Duration.ofMillis(1 + dice.below(dice.oneIn(2) ? 20 : 1_500)));
    }
    world.heal();
    settle();
    each(Feature::finish);
    pass(LOOK.multipliedBy(2));
    settle();
    judge.compareWithCheck(verdict);
    Predicate<Finding> isSharedKey =
        it -> it.kind() == Finding.Kind.RULE && verdict.isKeyShared(it.subject());
    world.running().forEach(member -> member.node.assertIntact(isSharedKey));
  }

  /** The steps of omitted features pass idly, so that the other features act at the same times. */
  private List<Catalog> lots(Predicate<Catalog> isIncluded) {
    Set<Catalog> drawn = Catalog.of(seed);
    drawn.addAll(features.keySet());
    return drawn.stream()
        .filter(isIncluded)
        .flatMap(it -> Collections.nCopies(it.weight, it).stream())
        .toList();
  }

  private void act(Catalog actor) {
    if (features.containsKey(actor)) {
      world.trace.as(actor.toString(), features.get(actor)::act);
    }
  }

  private void each(Consumer<Feature> action) {
    features.forEach((name, it) -> world.trace.as(name.toString(), () -> action.accept(it)));
  }

  private void pass(Duration time) {
    for (Duration left = time; left.compareTo(Duration.ZERO) > 0; left = left.minus(LOOK)) {
      world.run(left.compareTo(LOOK) < 0 ? left : LOOK);
      observe();
    }
  }

  private void observe() {
    judge.observe();
    each(Feature::observe);
  }

  private void settle() {
    Duration begin = world.now();
    world.trace.remark("the world settles");
    boolean isSettled =
        world.runUntil(() -> {
          world.trace.as("operator", () -> recover(world.now().minus(begin)));
          observe();
          verdict = judge.verdict(next -> each(feature -> feature.judge(next)));
          return verdict.violations().isEmpty();
        });
    if (!isSettled) {
      verdict.violations().forEach(violation -> world.trace.remark("%s", violation.getMessage()));
      world
          .running()
          .map(new Statuses(world)::describe)
          .forEach(it -> world.trace.remark("%s", it));
      throw verdict.violations().get(0);
    }
  }

  private void recover(Duration calm) {
    world.operator.recover(calm);
    judge.restoreDescription();
  }
}
