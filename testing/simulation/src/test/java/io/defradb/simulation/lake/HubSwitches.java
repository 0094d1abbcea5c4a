package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;

/** Gives the source's address to another hub, as if its node had been replaced. */
public record HubSwitches(Lake lake, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(lake.world.runningHubs().filter(hub -> hub != lake.hub())).ifPresent(lake::moveTo);
  }
}
