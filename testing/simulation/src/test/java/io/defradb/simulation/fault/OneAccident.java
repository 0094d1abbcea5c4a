package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;

/** Limits a run to one accident, after which the judge accepts no false alarm. */
public record OneAccident(World world, Dice dice) implements Feature {
  @Override
  public void begin() {
    world.accidents.allowOneFrom(world.now().plus(dice.upToSeconds(20)));
    world.trace.note("at most one accident will happen");
  }
}
