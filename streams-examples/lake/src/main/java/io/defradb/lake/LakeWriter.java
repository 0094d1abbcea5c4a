package io.defradb.lake;

import io.defradb.connect.consumer.LossWatch;
import io.defradb.connect.consumer.TopicLog;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes change events from the Kafka topics with a given prefix, and writes each exactly once to
 * the data lake's Parquet files. It resumes at the offsets in the files' names. The offsets are
 * also committed to Kafka for tools that monitor the lag. Uses one thread. Its heap is limited by
 * one poll, and DuckDB sorts the keys of a sweep outside of it.
 */
final class LakeWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LakeWriter.class);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration LOOK_FOR_TOPICS = Duration.ofSeconds(5);

  /** Suffixes of the source connector's topics for transactions and conflicts. */
  private static final Set<String> NO_COLLECTIONS = Set.of("transaction", "conflict");

  private final Path folder;
  private final String prefix;
  private final WriterOptions options;
  private final Connection duck;
  private final Consumer<byte[], byte[]> consumer;
  private final Function<String, TopicLog> topics;
  private final Map<String, CollectionWriter> collections = new HashMap<>();
  private final Set<String> deletedTopics = new HashSet<>();
  private long lookedAt = Long.MIN_VALUE;

  /**
   * Creates a writer that reads with {@code consumer}, and closes it at the end.
   *
   * @param topics describes the topic of a name
   * @param prefix of the topics, without its dot
   */
  LakeWriter(
      Consumer<byte[], byte[]> consumer,
      Function<String, TopicLog> topics,
      Path folder,
      String prefix,
      WriterOptions options,
      Connection duck) {
    this.consumer = consumer;
    this.topics = topics;
    this.folder = folder;
    this.prefix = prefix + ".";
    this.options = options;
    this.duck = duck;
  }

  /**
   * Writes while {@code isWanted}, and finally the remaining rows. If a collection cannot continue,
   * the rows that were read before are written, too.
   */
  void run(BooleanSupplier isWanted) throws IOException, SQLException, InterruptedException {
    try {
      follow(isWanted);
    } catch (SQLException | RuntimeException failure) {
      for (CollectionWriter collection : collections.values()) {
        try {
          collection.finish();
        } catch (IOException | SQLException | RuntimeException e) {
          failure.addSuppressed(e);
        }
      }
      throw failure;
    }
  }

  private void follow(BooleanSupplier isWanted)
      throws IOException, SQLException, InterruptedException {
    long finishedAt = System.nanoTime();
    while (isWanted.getAsBoolean()) {
      lookForTopics();
      if (collections.isEmpty()) {
        Thread.sleep(POLL); // a consumer without partitions cannot be polled
        continue;
      }
      collections.values().forEach(CollectionWriter::checkIfDue);
      try {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          collection(record.topic()).add(record);
        }
      } catch (OffsetOutOfRangeException e) {
        throw LossWatch.outOfRange(e.offsetOutOfRangePartitions());
      }
      if (System.nanoTime() - finishedAt >= options.interval().toNanos()) {
        finish();
        finishedAt = System.nanoTime();
      }
    }
    finish();
  }

  private void finish() throws IOException, SQLException {
    for (TopicPartition partition : consumer.assignment()) {
      collection(partition.topic()).advance(partition.partition(), consumer.position(partition));
    }
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (String topic : collections.keySet()) {
      collection(topic)
          .finish()
          .forEach((partition, next) ->
              offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(next)));
    }
    if (!offsets.isEmpty()) {
      consumer.commitAsync(offsets, null);
    }
    for (CollectionWriter collection : collections.values()) {
      collection.sweep();
    }
  }

  private void lookForTopics() throws IOException, SQLException {
    long now = System.nanoTime();
    if (lookedAt != Long.MIN_VALUE && now - lookedAt < LOOK_FOR_TOPICS.toNanos()) {
      return;
    }
    lookedAt = now;
    Set<TopicPartition> assigned = new HashSet<>(consumer.assignment());
    Map<TopicPartition, Long> starts = new HashMap<>();
    Map<String, List<PartitionInfo>> existing = consumer.listTopics();
    warnOfDeletedTopics(existing.keySet());
    for (Map.Entry<String, List<PartitionInfo>> listed : existing.entrySet()) {
      String topic = listed.getKey();
      List<Integer> added =
          listed.getValue().stream()
              .map(PartitionInfo::partition)
              .filter(partition -> !assigned.contains(new TopicPartition(topic, partition)))
              .toList();
      if (isCollection(topic, prefix) && !added.isEmpty()) {
        collection(topic)
            .open(added)
            .forEach((partition, start) -> starts.put(new TopicPartition(topic, partition), start));
      }
    }
    if (!starts.isEmpty()) {
      assigned.addAll(starts.keySet());
      consumer.assign(assigned);
      starts.forEach(consumer::seek);
    }
  }

  /** Warns once of each collection in the folder whose topic is gone. */
  private void warnOfDeletedTopics(Set<String> existing) throws IOException {
    deletedTopics.removeAll(existing);
    for (String collection : WriterState.collectionsIn(folder)) {
      String topic = prefix + collection;
      if (!existing.contains(topic) && deletedTopics.add(topic)) {
        LOG.warn(
            "The topic {} does not exist. If it was deleted, the files of {} lack the records that were not read. If the source still publishes the collection, delete the source's offsets",
            topic,
            collection);
      }
    }
  }

  /**
   * Returns false for other topics with the prefix, such as an example's {@code <topic>.table}:
   * collection names contain no dot.
   */
  static boolean isCollection(String topic, String prefix) {
    String name = topic.startsWith(prefix) ? topic.substring(prefix.length()) : "";
    return !name.isEmpty() && name.indexOf('.') < 0 && !NO_COLLECTIONS.contains(name);
  }

  private CollectionWriter collection(String topic) throws IOException, SQLException {
    CollectionWriter collection = collections.get(topic);
    if (collection == null) {
      Path place = folder.resolve(topic.substring(prefix.length()));
      collection =
          new CollectionWriter(
              topic, place, topics.apply(topic), options, duck, InstantSource.system());
      collections.put(topic, collection);
    }
    return collection;
  }

  static Consumer<byte[], byte[]> consumer(String brokers) {
    var settings = new Properties();
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers);
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, "defradb-lake");
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    // Throw if the position was deleted from the topic; otherwise rows would be missing without an
    // error.
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 5_000);
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Override
  public void close() throws IOException {
    consumer.close();
    for (CollectionWriter collection : collections.values()) {
      collection.close();
    }
  }
}
