package io.defradb.connect.source;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Notices that Kafka gives a record an offset that an earlier record of this task had. The topic
 * then lacks events, and a consumer that has not read them cannot tell. Safe for use by many
 * threads.
 */
final class ReusedOffsets {
  private static final int PARTITIONS_MAX = 10_000;

  private final Map<TopicPartition, Long> lastOffsets = new LinkedHashMap<>();

  /** Notes an accepted record, and returns whether its partition has gone back. */
  synchronized boolean hasGoneBack(RecordMetadata accepted) {
    if (!accepted.hasOffset()) {
      return false;
    }
    Long last =
        lastOffsets.put(
            new TopicPartition(accepted.topic(), accepted.partition()), accepted.offset());
    if (lastOffsets.size() > PARTITIONS_MAX) {
      lastOffsets.remove(lastOffsets.keySet().iterator().next());
    }
    return last != null && accepted.offset() <= last;
  }
}
