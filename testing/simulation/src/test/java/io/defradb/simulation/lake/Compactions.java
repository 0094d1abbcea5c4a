package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.worker.Topic;
import io.defradb.simulation.world.Dice;

/** Compacts the topics, and at times keeps the sink down until tombstones have expired. */
public record Compactions(Lake lake, Dice dice) implements Feature {
  @Override
  public void prepare() {
    lake.tables.forEach(table -> table.topic.enableCompaction());
  }

  @Override
  public void act() {
    if (dice.oneIn(4)) {
      lake.world.trace.remark("the sink is down for a long time");
      lake.killSink(Topic.TOMBSTONE_TIME.multipliedBy(2));
    }
    for (TableJudge table : lake.tables) {
      int removed = table.topic.compact();
      if (removed > 0) {
        table.wasCompacted = true;
        lake.world.trace.note("compaction removes %d records of %s", removed, table.topic);
      }
    }
  }
}
