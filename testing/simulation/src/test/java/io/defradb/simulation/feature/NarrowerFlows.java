package io.defradb.simulation.feature;

import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Flow;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.List;

/** Rolls out a flow with a new filter or without one direction, and later the first flow again. */
public record NarrowerFlows(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    Type type = dice.any(world.setup.sharedTypes()).orElseThrow();
    Flow before = type.flow;
    Flow first = type.allFlows().findFirst().orElseThrow();
    Flow next =
        before.equals(first)
            ? dice.of(
                List.of(
                    before.filtered(),
                    new Flow(before.isUp(), !before.isUp(), before.isFiltered()),
                    new Flow(false, true, before.isFiltered())))
            : first;
    dice.any(world.runningHubs())
        .filter(hub -> !next.equals(before))
        .ifPresent(hub -> {
          type.flow = next;
          if (!world.operator.apply(hub)) {
            type.flow = before;
          }
        });
  }
}
