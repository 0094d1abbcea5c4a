package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;

/** Fills the disk of a node for some seconds. */
public record FullDisks(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(world.running())
        .filter(any -> world.accidents.add())
        .ifPresent(member -> {
          if (world.now().toSeconds() % 2 == 0) {
            world.trace.note("the disk of %s is full", member);
            member.node.disk().setFull(true);
          } else {
            world.trace.note("the disk of %s is full, except for its reserve", member);
            member.node.disk().fillUpToReserve();
          }
          world.repairAfter(
              dice.upToSeconds(5),
              "the disk of " + member + " has space",
              () -> member.node.disk().setFull(false));
        });
  }
}
