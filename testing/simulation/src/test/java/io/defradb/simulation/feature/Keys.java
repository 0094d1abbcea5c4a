package io.defradb.simulation.feature;

import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Flow;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.List;

/**
 * Upserts keyed documents: one for each member's name, and some that the members of a site share.
 */
public record Keys(World world, Dice dice) implements Feature {
  public static final String METER = "Meter";

  @Override
  public void prepare() {
    Type meter = world.setup.add(METER, dice.of(List.of(Flow.UP, Flow.BOTH)));
    meter.key = "name";
    meter.fields.put(meter.key, "String @key");
  }

  @Override
  public void act() {
    dice.any(world.running())
        .ifPresent(member -> {
          String key = dice.oneIn(3) ? member.site() + "-shared-" + dice.below(2) : member.name;
          for (int i = dice.below(3); i >= 0; i--) {
            upsert(member, key);
          }
        });
  }

  private void upsert(Member member, String key) {
    Type meter = world.setup.type(METER);
    if (Applications.mayWrite(member, meter, member.site())) {
      world.applications.upsert(member, meter, key, dice);
    }
  }

  @Override
  public void finish() {
    world.devices().forEach(device -> upsert(device, device.name));
  }
}
