package io.defradb.simulation.feature;

import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.Map;
import java.util.TreeMap;

/** Increments counters in bursts, which give one document a long history. */
public record Counters(World world, Dice dice) implements Feature {
  @Override
  public void prepare() {
    world
        .setup
        .sharedTypes()
        .forEach(type -> {
          type.fields.put(Type.COUNT, "Int @crdt(type: pncounter)");
          type.fields.put(Type.LOAD, "Float @crdt(type: pncounter)");
        });
  }

  @Override
  public void act() {
    dice.any(world.running())
        .ifPresent(member ->
            dice.any(Applications.writable(member).limit(dice.oneIn(2) ? 1 : Long.MAX_VALUE))
                .ifPresent(copy -> increment(member, copy)));
  }

  private void increment(Member member, Copy copy) {
    for (int i = dice.below(5); i >= 0; i--) {
      Map<String, Object> values = new TreeMap<>();
      values.put(Type.COUNT, dice.below(1_000) - 200L);
      if (dice.oneIn(3)) {
        values.put(Type.MODE, (long) dice.below(2));
      }
      if (dice.oneIn(10)) {
        values.put(Type.LOAD, dice.below(1_000) / 8.0);
      }
      world.applications.update(member, copy, values);
    }
  }
}
