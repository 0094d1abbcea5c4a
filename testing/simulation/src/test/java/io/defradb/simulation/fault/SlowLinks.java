package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;
import java.time.Duration;

/** Delays all messages by up to 300 ms for some time. */
public record SlowLinks(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    int millis = 1 + dice.below(300);
    world.trace.note("messages take up to %d ms", millis);
    world.network.delay(Duration.ZERO, Duration.ofMillis(millis));
    world.repairAfter(
        dice.upToSeconds(30),
        "the links are fast again",
        () -> world.network.delay(Duration.ofMillis(1), Duration.ofMillis(3)));
  }
}
