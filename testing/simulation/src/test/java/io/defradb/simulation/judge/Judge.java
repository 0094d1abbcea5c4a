package io.defradb.simulation.judge;

import io.defradb.acp.Principal;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Operator;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import java.util.List;
import java.util.function.Consumer;

/** Checks that the data converge, and that the status never lies. */
public final class Judge {
  private final World world;
  private final Statuses statuses;
  private final StatusWatch watch;

  /** The steps from the description in force to the operator's file. */
  private List<String> unapplied = List.of();

  private boolean wasDisplaced;

  public Judge(World world) {
    this.world = world;
    this.statuses = new Statuses(world);
    this.watch = new StatusWatch(world, statuses);
  }

  /** Throws if a rule is broken that holds at every moment. */
  public void observe() {
    world.running().forEach(new Values(world)::check);
    world.running().forEach(Member::observeContact);
    world.running().forEach(Member::observeAccount);
    watch.check();
  }

  /**
   * Applies the operator's file again if another description is in force. Throws unless the status
   * has told of that, or the file was lost with a disk.
   */
  public void restoreDescription() {
    if (!world.setup.isFleet) {
      return;
    }
    Member hub = world.hubs().findFirst().orElseThrow();
    Operator.Command last = world.operator.lastApply();
    unapplied =
        last.time().isZero()
            ? List.of()
            : hub.fleet().plan(world.setup.yaml(), Principal.NODE).steps();
    boolean isDisplaced = !unapplied.isEmpty() && statuses.areConnected();
    if (isDisplaced && wasDisplaced) {
      if (!last.mayBeLost() && !statuses.mentions("escription")) {
        throw new Violation("the last description is displaced silently", "it lacks " + unapplied);
      }
      world.operator.apply(hub);
    }
    wasDisplaced = isDisplaced && !wasDisplaced;
  }

  /**
   * Returns what is wrong with a world whose faults have ended.
   *
   * @param features adds the findings of the features
   */
  public Verdict verdict(Consumer<Verdict> features) {
    var verdict = new Verdict();
    if (!unapplied.isEmpty()) {
      verdict.fail("the last description is not in force", "it lacks %s", unapplied);
    }
    new Fates(world, statuses, verdict).check();
    new Convergence(world, verdict).check();
    features.accept(verdict);
    statuses.check(verdict);
    new QuietPager(world, statuses, verdict).check();
    return verdict;
  }

  /** Throws unless {@code fleet check} agrees with the verdict on a settled world. */
  public void compareWithCheck(Verdict verdict) {
    if (world.setup.isFleet) {
      new CheckAgreement(world, verdict).require();
    }
  }
}
