package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.time.Duration;
import java.util.List;

/** Breaks a connection, separates two nodes, or isolates one node from all others. */
public record Partitions(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    Member hub = dice.any(world.hubs()).orElseThrow();
    Member other = dice.any(world.members().filter(member -> member != hub)).orElseThrow();
    Duration time = dice.upToSeconds(dice.oneIn(4) ? 150 : 15);
    switch (dice.below(4)) {
      case 0 -> {
        world.trace.note("the connections of %s and %s break", hub, other);
        world.network.cut(hub.node.name(), other.node.name());
      }
      case 1 -> separate(hub, List.of(other), time);
      default -> isolate(other, time);
    }
  }

  void isolate(Member member, Duration time) {
    separate(member, world.members().filter(other -> other != member).toList(), time);
  }

  private void separate(Member one, List<Member> others, Duration time) {
    world.trace.note("%s is separated from %s", one, others);
    others.forEach(other -> world.network.part(one.node.name(), other.node.name()));
    world.repairAfter(
        time,
        one + " reaches " + others + " again",
        () -> others.forEach(other -> world.network.join(one.node.name(), other.node.name())));
  }
}
