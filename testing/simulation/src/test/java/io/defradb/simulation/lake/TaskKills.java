package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;

/** Kills the worker of the source or of the sink for some seconds. */
public record TaskKills(Lake lake, Dice dice) implements Feature {
  @Override
  public void act() {
    if (dice.oneIn(2)) {
      lake.world.trace.note("the source is killed");
      lake.killSource(dice.upToSeconds(5));
    } else {
      lake.world.trace.note("the sink is killed");
      lake.killSink(dice.upToSeconds(5));
    }
  }
}
