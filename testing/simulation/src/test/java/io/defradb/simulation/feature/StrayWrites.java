package io.defradb.simulation.feature;

import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Setup;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.Map;
import java.util.Optional;

/** Lets devices create and change documents that their flows do not send. */
public record StrayWrites(World world, Dice dice) implements Feature {
  @Override
  public void act() {
    dice.any(world.devices().filter(Member::isRunning)).ifPresent(this::write);
  }

  private void write(Member device) {
    Applications applications = world.applications;
    Optional<Copy> known =
        dice.any(
            device.copies().values().stream()
                .filter(copy -> copy.type().isShared && !copy.isDeleted())
                .filter(copy -> !Applications.mayWrite(device, copy.type(), copy.site())));
    if (known.isPresent() && !dice.oneIn(4)) {
      applications.update(
          device, known.get(), applications.change(device, known.get().type(), dice));
      return;
    }
    String site = dice.of(Setup.SITES);
    dice.any(
            world
                .setup
                .sharedTypes()
                .filter(type -> type.key.isEmpty() && !Applications.mayWrite(device, type, site)))
        .ifPresent(type -> {
          Map<String, Object> values = applications.fresh(device, type, dice);
          values.put(Type.SITE, site);
          applications.create(device, type, values);
        });
  }
}
