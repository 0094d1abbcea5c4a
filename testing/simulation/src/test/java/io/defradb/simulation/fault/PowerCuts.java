package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Cuts the power of one node, or of all. Only the writes of the last second may vanish. */
public final class PowerCuts implements Feature {
  private static final Duration LOSS_MAX = Duration.ofSeconds(1);

  private final World world;
  private final Dice dice;

  public PowerCuts(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void act() {
    if (!world.accidents.add()) {
      return;
    }
    List<Write> writes = world.ledger.writes();
    if (dice.oneIn(6)) {
      world.running().forEach(this::cut);
    } else if (dice.oneIn(2) && !writes.isEmpty()) {
      Stream.of(writes.get(writes.size() - 1).author())
          .filter(Member::isRunning)
          .forEach(this::cut);
    } else {
      dice.any(world.running()).ifPresent(this::cut);
    }
  }

  private void cut(Member member) {
    Duration time = world.now();
    List<Write> durable =
        world.ledger.writes().stream()
            .filter(write -> member.journal().has(write.cid()))
            .filter(it -> time.minus(member.journal().arrival(it.cid())).compareTo(LOSS_MAX) > 0)
            .toList();
    world.trace.note("%s loses its power", member);
    member.cutPower(LOSS_MAX, dice);
    world.repairAfter(
        dice.upToSeconds(5),
        member + " starts",
        () -> {
          member.start();
          if (!member.hasLostDataSince(time.plusNanos(1))) {
            durable.forEach(write -> requireKept(member, write));
          }
        });
  }

  private static void requireKept(Member member, Write write) {
    if (!member.journal().has(write.cid())) {
      throw new Violation("a power cut takes an old write", member + " has lost " + write);
    }
  }
}
