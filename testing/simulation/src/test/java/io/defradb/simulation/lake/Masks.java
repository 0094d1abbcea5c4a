package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;

/** Sets or removes a mask in the source, after which its records no longer fit their column. */
public record Masks(Lake lake, Dice dice) implements Feature {
  static final String SETTING = "column.mask.with.8.chars";

  @Override
  public void act() {
    lake.source.stop();
    boolean wasSet = lake.source.settings.remove(SETTING) != null;
    if (!wasSet) {
      lake.source.settings.put(SETTING, Stock.NAME + "." + Stock.LABEL);
    }
    lake.incidents.wasMaskChanged = true;
    lake.world.trace.note("the source's mask is %s", wasSet ? "removed" : "set");
  }
}
