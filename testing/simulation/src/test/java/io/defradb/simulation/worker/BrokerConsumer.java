package io.defradb.simulation.worker;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;

/** Replaces the {@code KafkaConsumer} with which the Iceberg connector looks for unread records. */
public final class BrokerConsumer extends MockConsumer<byte[], byte[]> {
  public BrokerConsumer(
      Map<String, Object> settings, Deserializer<byte[]> keys, Deserializer<byte[]> values) {
    super("earliest");
  }

  /** Returns the next record without its content, or moves to the end of the partition. */
  @Override
  public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
    Platform.machine().spend(Duration.ofMillis(1));
    TopicPartition partition = assignment().iterator().next();
    Topic topic = Platform.machine().broker.topic(partition.topic());
    int number = partition.partition();
    topic.recordsFrom(number, position(partition)).stream()
        .findFirst()
        .ifPresentOrElse(
            next ->
                addRecord(
                    new ConsumerRecord<>(
                        topic.name,
                        number,
                        next.kafkaOffset(),
                        next.timestamp(),
                        next.timestampType(),
                        0,
                        0,
                        null,
                        null,
                        new RecordHeaders(),
                        Optional.empty())),
            () -> seek(partition, topic.end(number)));
    return super.poll(timeout);
  }
}
