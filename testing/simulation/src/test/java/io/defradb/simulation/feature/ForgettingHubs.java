package io.defradb.simulation.feature;

import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.World;
import java.util.HashSet;
import java.util.Set;

/** Lets hubs cut histories and evict readings once the source connector has delivered them. */
public final class ForgettingHubs implements Feature {
  private final World world;
  private final Set<String> noted = new HashSet<>();

  public ForgettingHubs(World world, Dice dice) {
    this.world = world;
  }

  @Override
  public void prepare() {
    world.setup.areHubsForgetting = true;
  }

  @Override
  public void observe() {
    world.runningHubs().forEach(hub -> Cuts.noteCuts(world, hub, noted));
  }
}
