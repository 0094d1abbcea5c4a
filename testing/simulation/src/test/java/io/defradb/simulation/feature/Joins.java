package io.defradb.simulation.feature;

import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Setup;
import io.defradb.simulation.world.World;

/** Lets further devices join while the fleet works. */
public record Joins(World world, Dice dice) implements Feature {
  private static final int DEVICES_MAX = 5;

  @Override
  public void act() {
    long count = world.members().filter(member -> !member.isHub).count();
    if (count < DEVICES_MAX) {
      dice.any(world.runningHubs())
          .ifPresent(hub -> world.operator.join(hub, "d" + count, dice.of(Setup.SITES)));
    }
  }
}
