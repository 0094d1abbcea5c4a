package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import java.time.Duration;

/**
 * Lets the broker lose the last records of a partition while the sink is down. Only a table that
 * has these records can notice that, and only while compaction keeps the records that replace them.
 */
public record LostTails(Lake lake, Dice dice) implements Feature {

  @Override
  public void act() {
    TableJudge table = dice.of(lake.tables);
    if (!table.topic.isCompacted()
        && lake.catchUpSink()
        && lake.warehouse.table(table.collection).isPresent()
        && table.topic.truncate(dice.below(table.topic.countPartitions()), 1 + dice.below(3))) {
      lake.world.trace.note("%s loses its last records", table.topic);
      lake.killSink(Duration.ofSeconds(1 + dice.below(20)));
    }
  }
}
