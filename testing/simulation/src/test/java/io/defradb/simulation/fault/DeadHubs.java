package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Destroys one of two hubs with its disk, often after the other hub has been down for a while. The
 * operator revokes it later, at the latest when the world settles, and may install a new hub.
 */
public final class DeadHubs implements Feature {
  private final World world;
  private final Dice dice;
  private @Nullable Member doomed;

  public DeadHubs(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void act() {
    if (doomed == null) {
      dice.any(world.hubs()).filter(any -> world.accidents.add()).ifPresent(this::doom);
    } else if (doomed.isDestroyed() && doomed.revocation().isEmpty()) {
      world.runningHubs().forEach(hub -> world.operator.revoke(hub, doomed, true));
    } else if (doomed.isDestroyed() && world.hubs().count() == 1) {
      world.runningHubs().forEach(hub -> world.operator.replaceHub(hub, doomed));
    }
  }

  private void doom(Member hub) {
    doomed = hub;
    Duration left = dice.upToSeconds(20);
    world.repairAfter(left, hub + " dies with its disk", hub::destroy);
    Member other = world.hubs().filter(each -> each != hub).findFirst().orElseThrow();
    if (dice.oneIn(2) && world.accidents.add()) {
      world.trace.note("%s is down for maintenance", other);
      other.kill();
      world.startAfter(left, other);
    }
  }
}
