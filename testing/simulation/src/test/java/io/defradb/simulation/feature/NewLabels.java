package io.defradb.simulation.feature;

import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Setup;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.stream.Stream;

/** Moves devices to another site. They keep their folders. */
public record NewLabels(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    Member device = dice.any(world.devices()).orElse(null);
    if (device != null && dice.oneIn(2)) {
      String site =
          dice.any(Setup.SITES.stream().filter(it -> !it.equals(device.site()))).orElseThrow();
      dice.any(world.runningHubs()).ifPresent(hub -> world.operator.relabel(hub, device, site));
    }
  }

  @Override
  public void judge(Verdict verdict) {
    for (Member device : world.devices().toList()) {
      Stream.concat(world.hubs(), Stream.of(device))
          .flatMap(viewer -> world.operator.row(viewer, device).stream())
          .filter(row -> !device.site().equals(row.labels().get(Type.SITE)))
          .forEach(row -> verdict.fail("a label does not arrive", "%s is %s", device, row));
    }
  }
}
