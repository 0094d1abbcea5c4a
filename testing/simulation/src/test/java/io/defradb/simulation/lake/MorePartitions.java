package io.defradb.simulation.lake;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.worker.Topic;
import io.defradb.simulation.world.Dice;

/** Adds partitions to topics, so that the events of a document continue in another partition. */
public record MorePartitions(Lake lake, Dice dice) implements Feature {
  private static final int PARTITIONS_MAX = 5;

  @Override
  public void act() {
    Topic topic = dice.of(lake.tables).topic;
    if (topic.countPartitions() < PARTITIONS_MAX) {
      topic.addPartition();
      lake.world.trace.note("%s has %d partitions", topic, topic.countPartitions());
    }
  }
}
