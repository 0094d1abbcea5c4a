package io.defradb.simulation.feature;

import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import java.util.LinkedHashMap;
import java.util.Map;

/** Rolls out further fields, and an index with the second. */
public record NewFields(World world, Dice dice) implements Feature {
  private static final int FIELDS_MAX = 4;

  @Override
  public void act() {
    Type task = world.setup.type("Task");
    long added = task.fields.keySet().stream().filter(Type::isAdded).count();
    Member hub = dice.any(world.runningHubs()).orElse(null);
    if (hub != null && added < FIELDS_MAX) {
      Map<String, String> before = new LinkedHashMap<>(task.fields);
      task.fields.put(Type.ADDED + added, "Int");
      task.fields.put(Type.SITE, added > 0 ? "String @index" : "String");
      if (!world.operator.apply(hub)) {
        task.fields.clear();
        task.fields.putAll(before);
      }
    }
  }
}
