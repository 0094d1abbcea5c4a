package io.defradb.connect.source;

import io.defradb.connect.source.offset.SourcePartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Follows which records Kafka Connect has finished with. Connect reports a record after Kafka has
 * accepted it, and also if a transform has dropped it or an error was tolerated. Safe for use by
 * many threads.
 */
final class Acknowledgements {
  /**
   * The awaited records by source partition. They are compared by value, because a worker that
   * sends exactly once reports equal records only once. The producer's buffer limits their number.
   */
  private final Map<Map<String, ?>, Set<SourceRecord>> awaited = new ConcurrentHashMap<>();

  private final Set<Map<String, ?>> dropped = ConcurrentHashMap.newKeySet();
  private final Set<Map<String, ?>> published = ConcurrentHashMap.newKeySet();
  private final Set<Map<String, ?>> inKafka = ConcurrentHashMap.newKeySet();
  private final Map<Map<String, ?>, Long> droppedCounts = new ConcurrentHashMap<>();
  private final AtomicLong commits = new AtomicLong();

  /** Begins to wait for records that have not been passed to Connect yet. */
  void await(List<SourceRecord> records) {
    for (SourceRecord record : records) {
      awaited
          .computeIfAbsent(record.sourcePartition(), key -> ConcurrentHashMap.newKeySet())
          .add(record);
    }
  }

  /** Ends the wait for the records of a partition. */
  void forget(SourcePartition partition) {
    awaited.remove(partition.toPartition());
    dropped.remove(partition.toPartition());
  }

  void acknowledge(SourceRecord record, boolean isInKafka) {
    Map<String, ?> partition = record.sourcePartition();
    notePublished(record);
    if (!isInKafka) {
      droppedCounts.merge(partition, 1L, Long::sum);
    } else if (!inKafka.contains(partition)) {
      inKafka.add(partition);
    }
    Set<SourceRecord> records = awaited.isEmpty() ? null : awaited.get(partition);
    if (records != null && records.remove(record) && !isInKafka) {
      dropped.add(partition);
    }
  }

  /** Notes that consumers may get a record. */
  void notePublished(SourceRecord record) {
    if (!published.contains(record.sourcePartition())) { // a read needs no lock
      published.add(record.sourcePartition());
    }
  }

  /** Notes that Connect has stored the offsets that it had. */
  void noteCommit() {
    commits.incrementAndGet();
  }

  long commits() {
    return commits.get();
  }

  /** Returns whether Connect has finished with all awaited records of a partition. */
  boolean areAllAcknowledged(SourcePartition partition) {
    return awaited.getOrDefault(partition.toPartition(), Set.of()).isEmpty();
  }

  /** Returns whether an awaited record of a partition has not reached Kafka. */
  boolean hasDropped(SourcePartition partition) {
    return dropped.contains(partition.toPartition());
  }

  /** Returns how many records of a partition, awaited or not, were reported as dropped. */
  long droppedCount(SourcePartition partition) {
    return droppedCounts.getOrDefault(partition.toPartition(), 0L);
  }

  boolean hasReachedKafka(SourcePartition partition) {
    return inKafka.contains(partition.toPartition());
  }

  boolean hasPublished(SourcePartition partition) {
    return published.contains(partition.toPartition());
  }

  /** Returns the number of partitions of which consumers may have got a record. */
  int publishedCount() {
    return published.size();
  }
}
