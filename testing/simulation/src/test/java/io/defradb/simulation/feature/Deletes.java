package io.defradb.simulation.feature;

import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;

/** Deletes documents. */
public record Deletes(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(world.running())
        .ifPresent(member ->
            dice.any(Applications.writable(member))
                .ifPresent(copy -> world.applications.delete(member, copy)));
  }
}
