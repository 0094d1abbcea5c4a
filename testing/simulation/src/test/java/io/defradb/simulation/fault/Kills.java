package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;

/** Kills or stops a node for some seconds. */
public record Kills(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(dice.oneIn(3) ? world.runningHubs() : world.running())
        .ifPresent(member -> {
          if (dice.oneIn(4)) {
            world.trace.note("%s stops", member);
            member.node.stop();
          } else if (world.accidents.add()) {
            world.trace.note("%s is killed", member);
            member.kill();
          } else {
            return;
          }
          world.startAfter(dice.upToSeconds(10), member);
        });
  }
}
