package io.defradb.connect.consumer;

import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Describes a topic. Its methods ask the broker, and throw a {@code KafkaException} on failure. */
public interface TopicLog extends TopicEnds {
  /** Returns the ID of the topic, which changes if it is created again. */
  String id();

  /** Returns the milliseconds for which it keeps tombstones; empty if it is not compacted. */
  OptionalLong tombstoneMillis();

  /**
   * Returns the offset of a partition's first committed record with a timestamp after {@code
   * millis}, or {@code limit} if there is none before that offset.
   */
  long firstAfter(int partition, long millis, long limit);

  /**
   * Finds the partitions that have lost records which a reader has read, as after an unclean leader
   * election or a restore of the broker. Their offsets are used again, so the reader would skip new
   * records.
   *
   * @param offsets the reader's next offset in each partition
   * @param readMillis no record that it has read in a partition has a later timestamp
   * @return for each such partition, the offset at which the unread records begin
   */
  default Map<Integer, Long> findTruncations(
      Map<Integer, Long> offsets, Map<Integer, Long> readMillis) {
    Map<Integer, Long> ends = ends();
    Map<Integer, Long> truncations = new TreeMap<>();
    offsets.forEach((partition, next) -> {
      long limit = Math.min(next, ends.getOrDefault(partition, 0L));
      Long read = readMillis.get(partition);
      long unread = read == null || limit == 0 ? limit : firstAfter(partition, read, limit);
      if (unread < next) {
        truncations.put(partition, unread);
      }
    });
    return truncations;
  }

  /** Describes the result of {@link #findTruncations}. */
  static String describeTruncations(String topic, Map<Integer, Long> truncations) {
    return "The broker has lost the last records of the partitions %s of %s, and uses their offsets again"
        .formatted(truncations.keySet(), topic);
  }
}
