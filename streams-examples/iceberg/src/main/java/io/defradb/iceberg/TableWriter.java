package io.defradb.iceberg;

import io.defradb.connect.consumer.TopicEnds;
import io.defradb.connect.iceberg.event.Change;
import io.defradb.connect.iceberg.event.ChangeEvents;
import io.defradb.connect.iceberg.table.Batch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes the change events of one Kafka topic and writes each exactly once to an Iceberg table,
 * by resuming at the offsets stored in the table. Uses one thread.
 */
final class TableWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);
  private static final Duration POLL = Duration.ofMillis(200);

  private final TableFolder table;
  private final String topic;
  private final TopicEnds topicEnds;
  private final int documentsMax;
  private final Duration wait;
  private final Consumer<byte[], byte[]> consumer;
  private final JsonConverter converter = new JsonConverter();
  private final Batch batch = new Batch();

  /**
   * Creates a writer that reads with {@code consumer}, and closes it at the end.
   *
   * @param documentsMax number of changed documents after which a snapshot is created
   * @param wait time after which one is created in any case
   */
  TableWriter(
      Consumer<byte[], byte[]> consumer,
      String topic,
      TopicEnds topicEnds,
      TableFolder table,
      int documentsMax,
      Duration wait) {
    this.consumer = consumer;
    this.topic = topic;
    this.topicEnds = topicEnds;
    this.table = table;
    this.documentsMax = documentsMax;
    this.wait = wait;
    converter.configure(Map.of(), false);
  }

  static Consumer<byte[], byte[]> consumer(String brokers) {
    var settings = new Properties();
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    // Throw if the position was deleted from the topic; otherwise rows would be missing without an
    // error.
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Writes while {@code isWanted}, and finally the remaining changes. */
  void run(BooleanSupplier isWanted) throws IOException {
    while (isWanted.getAsBoolean()) {
      writeBatch(isWanted);
    }
  }

  /** Writes the current content of the topic and returns. */
  void runOnce() throws IOException {
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions());
    // Compares the consumer's position, because transaction markers are offsets without a record.
    BooleanSupplier isBehind =
        () ->
            ends.entrySet().stream()
                .anyMatch(end -> consumer.position(end.getKey()) < end.getValue());
    do {
      writeBatch(isBehind);
    } while (isBehind.getAsBoolean());
  }

  private void writeBatch(BooleanSupplier isWanted) throws IOException {
    long end = System.nanoTime() + wait.toNanos();
    assignNewPartitions();
    while (isWanted.getAsBoolean() && System.nanoTime() < end && batch.size() < documentsMax) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        add(record);
      }
    }
    // Without the offsets of markers, the position would lie before the beginning of a topic whose
    // records have all expired.
    consumer
        .assignment()
        .forEach(partition -> batch.advance(partition.partition(), consumer.position(partition)));
    int documents = batch.size();
    table.commit(batch, topicEnds);
    if (documents > 0) {
      LOG.info("{}: {} documents, up to {}", topic, documents, batch.starts());
    }
  }

  private void add(ConsumerRecord<byte[], byte[]> record) throws IOException {
    try {
      SchemaAndValue value = converter.toConnectData(topic, record.value());
      var converted =
          new SinkRecord(
              topic,
              record.partition(),
              null,
              record.key(),
              value.schema(),
              value.value(),
              record.offset(),
              record.timestamp() < 0 ? null : record.timestamp(),
              record.timestampType());
      record
          .headers()
          .forEach(header -> converted.headers().addBytes(header.key(), header.value()));
      Change change = ChangeEvents.parse(converted);
      if (change != null) {
        table.prepareFor(change);
        batch.add(change);
      }
    } catch (DataException e) {
      throw new TableException(
          String.format(
              "%s-%d at offset %d is rejected: %s",
              topic, record.partition(), record.offset(), e.getMessage()),
          e);
    }
  }

  private void assignNewPartitions() {
    List<TopicPartition> partitions = partitions();
    List<TopicPartition> added = new ArrayList<>(partitions);
    added.removeAll(consumer.assignment());
    if (added.isEmpty()) {
      return;
    }
    Map<Integer, Long> stored = table.offsets();
    consumer.assign(partitions);
    for (TopicPartition partition : added) {
      Long next = stored.get(partition.partition());
      batch.open(partition.partition(), next == null ? 0 : next);
      if (next == null) {
        consumer.seekToBeginning(List.of(partition));
      } else {
        consumer.seek(partition, next);
      }
    }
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

  @Override
  public void close() {
    converter.close();
    consumer.close();
  }
}
