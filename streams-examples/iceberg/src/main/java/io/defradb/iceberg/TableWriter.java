package io.defradb.iceberg;

import io.defradb.connect.consumer.LossWatch;
import io.defradb.connect.consumer.TopicLog;
import io.defradb.connect.iceberg.event.Change;
import io.defradb.connect.iceberg.event.ChangeEvents;
import io.defradb.connect.iceberg.table.Batch;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.ConnectException;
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
  private final TopicLog log;
  private final LossWatch losses;
  private final boolean acceptsLoss;
  private final int documentsMax;
  private final Duration wait;
  private final Consumer<byte[], byte[]> consumer;
  private final JsonConverter converter = new JsonConverter();
  private final Batch batch = new Batch();

  /** The partitions whose next change follows records that were lost or skipped. */
  private final Set<Integer> afterLoss = new HashSet<>();

  /**
   * Creates a writer that reads with {@code consumer}, and closes it at the end.
   *
   * @param documentsMax number of changed documents after which a snapshot is created
   * @param wait time after which one is created in any case
   * @param acceptsLoss whether the writer continues past records that are lost or rejected
   */
  TableWriter(
      Consumer<byte[], byte[]> consumer,
      String topic,
      TopicLog log,
      TableFolder table,
      int documentsMax,
      Duration wait,
      boolean acceptsLoss) {
    this.consumer = consumer;
    this.topic = topic;
    this.log = log;
    this.losses = new LossWatch(topic, log, acceptsLoss, InstantSource.system());
    this.acceptsLoss = acceptsLoss;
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
    boolean isSweepWaiting;
    do {
      isSweepWaiting = writeBatch(isBehind);
    } while (isBehind.getAsBoolean());
    if (isSweepWaiting) {
      LOG.warn(
          "The rows that a snapshot lacks stay until the next run, because {} has grown", topic);
    }
  }

  /** Reads and commits one batch, and returns whether a sweep waits for further records. */
  private boolean writeBatch(BooleanSupplier isWanted) throws IOException {
    assignNewPartitions();
    try {
      read(isWanted);
    } catch (TableException | IllegalStateException e) {
      commit(); // The table gets the changes before the failure.
      throw e;
    }
    commit();
    return sweep();
  }

  private boolean sweep() throws IOException {
    try {
      losses.checkTopicId();
      return table.sweep(log);
    } catch (ConnectException e) {
      throw e; // The table has failed, and not the broker.
    } catch (KafkaException e) {
      LOG.warn("No sweep is done until the broker responds: {}", e.toString());
      return false;
    }
  }

  private void read(BooleanSupplier isWanted) throws IOException {
    long end = System.nanoTime() + wait.toNanos();
    try {
      while (isWanted.getAsBoolean() && System.nanoTime() < end && batch.size() < documentsMax) {
        losses.checkIfDue();
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          add(record);
        }
      }
    } catch (OffsetOutOfRangeException e) {
      throw LossWatch.outOfRange(e.offsetOutOfRangePartitions());
    }
    // Without the offsets of markers, the position would lie before the beginning of a topic whose
    // records have all expired.
    for (TopicPartition partition : consumer.assignment()) {
      long position = consumer.position(partition);
      losses.advance(partition.partition(), position);
      batch.advance(partition.partition(), position);
    }
  }

  private void commit() throws IOException {
    Map<Integer, Long> readMillis = losses.progress().readMillis();
    if (!readMillis.equals(batch.readMillis())) {
      readMillis.forEach(batch::markRead);
      batch.force();
    }
    int documents = batch.size();
    table.commit(batch);
    if (documents > 0) {
      LOG.info("{}: {} documents, up to {}", topic, documents, batch.starts());
    }
  }

  private void add(ConsumerRecord<byte[], byte[]> record) throws IOException {
    if (losses.read(record.partition(), record.offset(), record.timestamp())) {
      afterLoss.add(record.partition());
    }
    Change change = null;
    try {
      change = ChangeEvents.parse(converted(record));
      if (change != null) {
        table.prepareFor(change);
        batch.add(change);
      }
    } catch (DataException e) {
      String problem =
          "%s-%d at offset %d is rejected: %s"
              .formatted(topic, record.partition(), record.offset(), e.getMessage());
      if (!acceptsLoss) {
        throw new TableException(problem + ". " + LossWatch.REMEDY, e);
      }
      LOG.warn(problem);
      afterLoss.add(record.partition());
    }
    boolean hasVersion =
        change instanceof Change.SnapshotEnd
            || (change instanceof Change.Write write && write.hasFeed());
    if (change != null && hasVersion && afterLoss.remove(record.partition())) {
      batch.noteSkipped(change, record.timestamp());
    }
    batch.advance(record.partition(), record.offset() + 1);
  }

  private SinkRecord converted(ConsumerRecord<byte[], byte[]> record) {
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
    record.headers().forEach(header -> converted.headers().addBytes(header.key(), header.value()));
    return converted;
  }

  private void assignNewPartitions() throws IOException {
    List<TopicPartition> partitions = partitions();
    List<TopicPartition> added = new ArrayList<>(partitions);
    added.removeAll(consumer.assignment());
    if (added.isEmpty()) {
      return;
    }
    if (consumer.assignment().isEmpty()) {
      resume();
    }
    Map<Integer, Long> stored = table.progress().offsets();
    Map<Integer, Long> starts = losses.open(added.stream().map(TopicPartition::partition).toList());
    consumer.assign(partitions);
    starts.forEach((partition, start) -> {
      batch.open(partition, stored.getOrDefault(partition, 0L));
      batch.advance(partition, start);
      consumer.seek(new TopicPartition(topic, partition), start);
    });
  }

  private void resume() throws IOException {
    LossWatch.Progress stored = table.progress();
    boolean isSameTopic = losses.resume(stored);
    String id = Objects.requireNonNull(losses.progress().topicId());
    if (!isSameTopic) {
      table.restartTopic(stored.topicId(), id);
    }
    batch.identify(id);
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
