package io.defradb.connect.sink;

import io.defradb.connect.sink.write.PendingRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Detects stale records that Kafka Connect redelivers to the sink task after a failure although
 * their partitions have been revoked, so that the task can skip them. If a transform renames a
 * topic, Connect also repeats records of partitions that were revoked meanwhile (as of Kafka
 * 4.3.1). Such records are stale: the task that owns the partition now reads them from the topic.
 * For one thread.
 */
final class RedeliveryFilter {
  private final Set<SinkRecord> stale = Collections.newSetFromMap(new IdentityHashMap<>());
  private List<SinkRecord> records = List.of();

  void begin(Collection<SinkRecord> delivery) {
    records = List.copyOf(delivery);
  }

  boolean isRepeating() {
    return !records.isEmpty();
  }

  /** Ends a delivery that was accepted. */
  void end() {
    records = List.of();
    stale.clear();
  }

  void close(Collection<TopicPartition> partitions) {
    for (SinkRecord record : records) {
      if (partitions.contains(PendingRecord.partition(record))) {
        stale.add(record);
      }
    }
  }

  boolean isStale(SinkRecord record) {
    return !stale.isEmpty() && stale.contains(record); // avoids slow identity hashes
  }
}
