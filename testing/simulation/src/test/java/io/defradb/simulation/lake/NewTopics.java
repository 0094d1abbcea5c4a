package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;

/** Deletes a topic and creates it again. Only a table with a commit can notice that. */
public record NewTopics(Lake lake, Dice dice) implements Feature {
  @Override
  public void act() {
    TableJudge table = dice.of(lake.tables);
    if (lake.warehouse.table(table.collection).isPresent()) {
      table.topic.createAgain();
      lake.world.trace.note("%s is created again", table.topic);
    }
  }
}
