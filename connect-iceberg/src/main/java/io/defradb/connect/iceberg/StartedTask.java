package io.defradb.connect.iceberg;

import io.defradb.connect.iceberg.metrics.IcebergMetrics;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import io.defradb.connect.iceberg.table.CurrentStateTable;
import io.defradb.connect.iceberg.table.KeyCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Distributes the records of a task among its topics, and decides when they commit. All work is
 * done in the task's thread, in slices that end long before the consumer must poll again.
 */
final class StartedTask {
  private static final Duration SLICE = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 250;

  private final IcebergSettings settings;
  private final SinkTaskContext context;
  private final IcebergMetrics metrics;
  private final LazyCatalog catalog;
  private final KeyCache cache;
  private final GapCheck gaps;
  private final Map<String, TopicSink> topics = new HashMap<>();

  /** The assigned partitions whose offsets are still to be read from their tables. */
  private final Set<TopicPartition> unplaced = new HashSet<>();

  /** The partitions whose records in the current delivery were fetched before a seek. */
  private final Set<TopicPartition> stale = new HashSet<>();

  /** Whether the last delivery was rejected, so that Connect repeats it. */
  private boolean isRepeated;

  StartedTask(IcebergSettings settings, SinkTaskContext context, IcebergMetrics metrics) {
    this.settings = settings;
    this.context = context;
    this.metrics = metrics;
    this.catalog = new LazyCatalog(settings.catalogName(), settings.catalogProperties());
    this.cache = new KeyCache(settings.keyCacheBytes());
    this.gaps = new GapCheck(settings, metrics::countRetry);
    context.timeout(POLL_MILLIS);
  }

  void open(Collection<TopicPartition> partitions) {
    partitions.forEach(partition -> topics.computeIfAbsent(partition.topic(), this::newSink));
    unplaced.addAll(partitions);
    if (!isRepeated) { // Connect seeks before it fetches, but keeps the records that it repeats.
      place();
    }
  }

  void put(Collection<SinkRecord> records) {
    context.timeout(POLL_MILLIS); // Connect then calls again even if no record arrives.
    long end = System.nanoTime() + SLICE.toNanos();
    BooleanSupplier hasTime = () -> System.nanoTime() - end < 0;
    try {
      take(records, hasTime);
      List<TopicSink> sinks = new ArrayList<>(topics.values());
      sinks.sort(Comparator.comparingLong(sink -> sink.oldestNanos().orElse(Long.MAX_VALUE)));
      boolean isFull = isFull();
      for (TopicSink sink : sinks) {
        if ((isFull || sink.isDue()) && hasTime.getAsBoolean() && sink.commit(hasTime)) {
          context.requestCommit();
        }
      }
      sinks.forEach(sink -> sink.maintain(hasTime));
    } finally {
      showBuffer();
    }
  }

  /** Adds records to the batches, or throws {@link RetriableException} to receive them again. */
  private void take(Collection<SinkRecord> records, BooleanSupplier hasTime) {
    boolean wasRepeated = isRepeated;
    isRepeated = true;
    gaps.reset();
    stale.addAll(unplaced);
    place();
    if (isFull()) {
      topics.values().forEach(sink -> sink.commit(hasTime));
    }
    if (!records.isEmpty() && (!unplaced.isEmpty() || isFull())) {
      throw busy();
    }
    for (SinkRecord record : records) {
      var partition = new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
      TopicSink sink = topics.get(partition.topic());
      if (sink != null && !stale.contains(partition) && !sink.take(record, wasRepeated)) {
        throw busy();
      }
    }
    stale.clear();
    isRepeated = false;
  }

  /** Moves the consumer to the offsets in the tables, as far as the catalog is available. */
  private void place() {
    unplaced.stream()
        .collect(Collectors.groupingBy(TopicPartition::topic))
        .forEach(
            (topic, partitions) -> {
              Map<TopicPartition, Long> offsets =
                  Objects.requireNonNull(topics.get(topic)).open(partitions);
              context.offset(offsets);
              unplaced.removeAll(offsets.keySet());
            });
  }

  /** Returns the offsets that the tables have. The consumer group only shows them as its lag. */
  Map<TopicPartition, OffsetAndMetadata> committed(
      Map<TopicPartition, OffsetAndMetadata> consumed) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    consumed.forEach(
        (partition, limit) -> {
          TopicSink sink = topics.get(partition.topic());
          Long stored = sink == null ? null : sink.committed().get(partition.partition());
          if (stored != null) {
            offsets.put(partition, new OffsetAndMetadata(Math.min(stored, limit.offset())));
          }
        });
    return offsets;
  }

  void close(Collection<TopicPartition> partitions) {
    unplaced.removeAll(partitions);
    stale.removeAll(partitions);
    partitions.stream()
        .collect(Collectors.groupingBy(TopicPartition::topic))
        .forEach(
            (topic, closed) -> {
              TopicSink sink = topics.get(topic);
              if (sink != null) {
                sink.close(closed);
                if (sink.committed().isEmpty()
                    && unplaced.stream().noneMatch(it -> it.topic().equals(topic))) {
                  topics.remove(topic);
                }
              }
            });
    showBuffer();
  }

  void stop() {
    metrics.close();
    catalog.close();
    gaps.close();
  }

  private TopicSink newSink(String topic) {
    TableIdentifier name = settings.tableOf(topic);
    var table =
        new CurrentStateTable(
            catalog, name, topic, settings.optionsOf(name), cache, metrics.tables());
    return new TopicSink(
        name.toString(),
        table,
        settings,
        gaps,
        new DeadLetters(context.errantRecordReporter(), metrics),
        metrics);
  }

  private boolean isFull() {
    return bufferedBytes() >= settings.bufferBytes();
  }

  private long bufferedBytes() {
    return topics.values().stream().mapToLong(TopicSink::bufferedBytes).sum();
  }

  private void showBuffer() {
    metrics.setBuffer(
        bufferedBytes(),
        topics.values().stream().flatMapToLong(sink -> sink.oldestNanos().stream()).min());
  }

  /** Returns the exception that makes Connect pause, and repeat the delivery after a delay. */
  private RetriableException busy() {
    context.timeout(2_000);
    return new RetriableException(
        "Waiting for the Iceberg catalog, the storage, the broker or an erasure");
  }
}
