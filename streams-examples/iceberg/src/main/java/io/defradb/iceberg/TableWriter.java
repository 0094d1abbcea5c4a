package io.defradb.iceberg;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes the change events of one Kafka topic and writes each exactly once to an Iceberg table,
 * by resuming at the offsets stored in the table. Uses one thread. Its memory is limited by the
 * documents of one batch.
 */
final class TableWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);
  private static final Duration POLL = Duration.ofMillis(200);

  private final UpsertTable table;
  private final String topic;
  private final int documentsMax;
  private final Duration wait;
  private final Consumer<byte[], byte[]> consumer;
  private final ObjectMapper json = new ObjectMapper();

  /** The table's position that the consumer has reached or passed; null = none yet. */
  private @Nullable Position reached;

  /**
   * Creates a writer.
   *
   * @param documentsMax number of changed documents after which a snapshot is created
   * @param wait time after which one is created in any case
   */
  TableWriter(String brokers, String topic, UpsertTable table, int documentsMax, Duration wait) {
    this(
        new KafkaConsumer<>(
            settings(brokers), new ByteArrayDeserializer(), new ByteArrayDeserializer()),
        topic,
        table,
        documentsMax,
        wait);
  }

  /** Creates a writer that reads with {@code consumer}, and closes it at the end. */
  TableWriter(
      Consumer<byte[], byte[]> consumer,
      String topic,
      UpsertTable table,
      int documentsMax,
      Duration wait) {
    this.consumer = consumer;
    this.topic = topic;
    this.table = table;
    this.documentsMax = documentsMax;
    this.wait = wait;
  }

  /** Writes while {@code isWanted}, and finally the remaining changes. */
  void run(BooleanSupplier isWanted) throws IOException {
    while (isWanted.getAsBoolean()) {
      commit(gather(isWanted, Map.of()));
    }
  }

  /** Writes the current content of the topic and returns. */
  void runOnce() throws IOException {
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions());
    boolean isBehind = true;
    while (isBehind) {
      commit(gather(() -> true, ends));
      isBehind = !hasReached(ends);
    }
  }

  /** Collects a batch, which ends at the offsets {@code ends}; empty = no such limit. */
  private Batch gather(BooleanSupplier isWanted, Map<TopicPartition, Long> ends) {
    long end = System.nanoTime() + wait.toNanos();
    Position start = table.position();
    var batch = new Batch(start);
    List<TopicPartition> partitions = partitions();
    place(partitions, start);
    while (isWanted.getAsBoolean()
        && System.nanoTime() < end
        && batch.size() < documentsMax
        && (ends.isEmpty() || !hasReached(ends))) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        batch.add(record.partition(), record.offset(), Change.of(record, json));
      }
    }
    for (TopicPartition partition : partitions) {
      batch.readTo(partition.partition(), consumer.position(partition));
    }
    return batch;
  }

  /**
   * Places the consumer at the table's position, unless it has reached or passed it. Events without
   * a change are in no snapshot, and would otherwise be read again for each batch.
   */
  private void place(List<TopicPartition> partitions, Position start) {
    Set<TopicPartition> placed =
        start.equals(reached) ? Set.copyOf(consumer.assignment()) : Set.of();
    consumer.assign(partitions);
    for (TopicPartition partition : partitions) {
      Long next = start.offsets().get(partition.partition());
      if (next != null && !placed.contains(partition)) {
        consumer.seek(partition, next);
      } else if (!placed.contains(partition)) {
        consumer.seekToBeginning(List.of(partition));
      }
    }
    reached = start;
  }

  /** Compares the consumer's position, because transaction markers are offsets without a record. */
  private boolean hasReached(Map<TopicPartition, Long> ends) {
    return ends.entrySet().stream()
        .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }

  private void commit(Batch batch) throws IOException {
    if (batch.size() == 0) {
      return;
    }
    try {
      table.commit(batch);
    } catch (ValidationException e) {
      throw new TableException("Another writer has changed the table meanwhile", e);
    }
    reached = batch.end();
    LOG.info("{}: {} documents, up to {}", topic, batch.size(), batch.end().offsets());
  }

  private List<TopicPartition> partitions() {
    List<TopicPartition> partitions =
        consumer.partitionsFor(topic).stream()
            .map(partition -> new TopicPartition(topic, partition.partition()))
            .toList();
    if (partitions.isEmpty()) {
      throw new TableException(
          "There is no topic " + topic + ": the source creates it with the first event", null);
    }
    return partitions;
  }

  private static Properties settings(String brokers) {
    var settings = new Properties();
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    // Throw if the position was deleted from the topic; otherwise rows would be missing without an
    // error.
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    return settings;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
