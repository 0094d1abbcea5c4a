package io.defradb.simulation.feature;

import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Setup;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.Map;

/** Moves documents to another site, and so into and out of filters. */
public record Moves(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(world.running())
        .ifPresent(member ->
            dice.any(Applications.writable(member)).ifPresent(copy -> move(member, copy)));
  }

  private void move(Member member, Copy copy) {
    Map<String, Object> values = world.applications.change(member, copy.type(), dice);
    values.put(
        Type.SITE,
        dice.any(Setup.SITES.stream().filter(site -> !site.equals(copy.site()))).orElseThrow());
    world.applications.update(member, copy, values);
  }
}
