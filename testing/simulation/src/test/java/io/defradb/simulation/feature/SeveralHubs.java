package io.defradb.simulation.feature;

import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;

/** Gives the fleet two hubs. Some fleets let devices forget what only one hub has confirmed. */
public record SeveralHubs(World world, Dice dice) implements Feature {
  @Override
  public void prepare() {
    world.setup.hubs.add("hub-b");
    world.setup.confirmations = dice.below(2);
    world.trace.note("there are two hubs");
  }
}
