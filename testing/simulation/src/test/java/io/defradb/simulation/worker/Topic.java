package io.defradb.simulation.worker;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.connect.sink.SinkRecord;

/** The partitions of a Kafka topic, as a consumer of committed records sees them. */
public final class Topic {
  /** The {@code delete.retention.ms} of compacted topics. */
  public static final Duration TOMBSTONE_TIME = Duration.ofSeconds(10);

  public final String name;
  private final InstantSource clock;
  private final List<Partition> partitions = new ArrayList<>();
  private boolean isCompacted;
  private boolean wasTruncated;
  private boolean hasAbortedRecords;
  private int generation = 1;

  private static final class Partition {
    final NavigableMap<Long, SinkRecord> records = new TreeMap<>();

    /** The time of the first compaction that each tombstone has survived, by offset. */
    final Map<Long, Instant> compacted = new HashMap<>();

    long end;
  }

  Topic(String name, int partitionCount, InstantSource clock) {
    this.name = name;
    this.clock = clock;
    IntStream.range(0, partitionCount).forEach(any -> addPartition());
  }

  public void addPartition() {
    partitions.add(new Partition());
  }

  public int countPartitions() {
    return partitions.size();
  }

  /** Deletes the topic, and creates it again with another ID. */
  public void createAgain() {
    generation++;
    partitions.replaceAll(any -> new Partition());
  }

  /** Loses the last records of a partition, as a broker can. Returns false if it has none. */
  public boolean truncate(int partition, int count) {
    Partition log = partitions.get(partition);
    boolean hasRecords = !log.records.isEmpty();
    for (int i = 0; i < count && !log.records.isEmpty(); i++) {
      log.end = log.records.pollLastEntry().getKey();
    }
    wasTruncated |= hasRecords;
    return hasRecords;
  }

  void noteAbortedRecord() {
    hasAbortedRecords = true;
  }

  public boolean hasAbortedRecords() {
    return hasAbortedRecords;
  }

  public boolean wasTruncated() {
    return wasTruncated;
  }

  public boolean wasCreatedAgain() {
    return generation > 1;
  }

  Uuid id() {
    return new Uuid(name.hashCode(), generation);
  }

  public void enableCompaction() {
    isCompacted = true;
  }

  public boolean isCompacted() {
    return isCompacted;
  }

  /**
   * Removes replaced records and expired tombstones, and returns their number. The last record of a
   * partition stays, because Kafka never compacts the active segment.
   */
  public int compact() {
    Instant now = clock.instant();
    int removed = 0;
    for (Partition partition : partitions) {
      Set<Object> laterKeys = new HashSet<>();
      for (SinkRecord record :
          partition.records.descendingMap().values().stream().skip(1).toList()) {
        Instant since = partition.compacted.computeIfAbsent(record.kafkaOffset(), any -> now);
        boolean isExpired = record.value() == null && since.plus(TOMBSTONE_TIME).isBefore(now);
        if (!laterKeys.add(Broker.docId(record)) || isExpired) {
          partition.records.remove(record.kafkaOffset());
          removed++;
        }
      }
    }
    return removed;
  }

  /** Takes the next offset of a partition for a record or for the marker of a transaction. */
  long takeOffset(int partition) {
    return partitions.get(partition).end++;
  }

  void add(SinkRecord record) {
    partitions.get(record.kafkaPartition()).records.put(record.kafkaOffset(), record);
  }

  long end(int partition) {
    return partitions.get(partition).end;
  }

  Collection<SinkRecord> recordsFrom(int partition, long offset) {
    return partitions.get(partition).records.tailMap(offset, true).values();
  }

  Stream<TopicPartition> partitions() {
    return IntStream.range(0, partitions.size()).mapToObj(it -> new TopicPartition(name, it));
  }

  @Override
  public String toString() {
    return name;
  }
}
