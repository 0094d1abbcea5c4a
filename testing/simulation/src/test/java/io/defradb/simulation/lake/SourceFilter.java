package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Setup;

/** Lets the source send only the tasks of one site. Moves take them in and out of that filter. */
public record SourceFilter(Lake lake, Dice dice) implements Feature {
  @Override
  public void prepare() {
    String site = Setup.SITES.get(0);
    lake.source.settings.put(
        "collection.filter", "{\"Task\":{\"site\":{\"_eq\":\"" + site + "\"}}}");
    lake.table("Task").isFiltered = true;
    lake.world.trace.note("the source sends the tasks of %s", site);
  }
}
