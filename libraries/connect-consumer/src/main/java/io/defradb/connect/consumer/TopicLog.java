package io.defradb.connect.consumer;

import java.util.OptionalLong;

/** Describes a topic. Its methods ask the broker, and throw a {@code KafkaException} on failure. */
public interface TopicLog extends TopicEnds {
  /** Returns the ID of the topic, which changes if it is created again. */
  String id();

  /** Returns the milliseconds for which it keeps tombstones; empty if it is not compacted. */
  OptionalLong tombstoneMillis();
}
