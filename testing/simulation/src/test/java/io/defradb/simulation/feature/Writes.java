package io.defradb.simulation.feature;

import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Creates and updates documents on all members. Some are created equally on several nodes. */
public record Writes(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(world.running()).ifPresent(this::write);
  }

  private void write(Member member) {
    Applications applications = world.applications;
    Optional<Copy> known = dice.any(Applications.writable(member));
    if (known.isPresent() && !dice.oneIn(3)) {
      applications.update(
          member, known.get(), applications.change(member, known.get().type(), dice));
    } else {
      dice.any(creatable(member)).ifPresent(type -> create(member, type));
    }
  }

  private Stream<Type> creatable(Member member) {
    return world
        .setup
        .sharedTypes()
        .filter(type -> type.key.isEmpty() && Applications.mayWrite(member, type, member.site()));
  }

  private void create(Member member, Type type) {
    Map<String, Object> values = world.applications.fresh(member, type, dice);
    if (type.flow.isDown() && dice.oneIn(4)) {
      values.keySet().retainAll(Set.of(Type.SITE));
      if (dice.oneIn(2)) {
        values.put(Type.MODE, null); // another commit for the same DocID
      }
    }
    world.applications.create(member, type, values);
  }

  /** Shows that every member can still write, and that nothing is stuck. */
  @Override
  public void finish() {
    world.running().forEach(this::write);
  }
}
