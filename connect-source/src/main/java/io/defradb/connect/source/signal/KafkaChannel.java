package io.defradb.connect.source.signal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads operator commands (signals) for the source connector from a Kafka topic with one partition.
 * Records whose key is another source's prefix are ignored. A signal that was not executed before a
 * restart is read again. A new reader only receives new signals, but all signals of a topic that
 * was created after it.
 */
final class KafkaChannel implements SignalChannel {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaChannel.class);
  private static final Duration WAIT = Duration.ofMillis(200);

  private final KafkaConsumer<String, String> consumer;
  private final String prefix;
  private final TopicPartition partition;
  private boolean isPositioned;
  private boolean wasAbsent;

  KafkaChannel(SignalSettings settings, String reader) {
    this.prefix = settings.prefix();
    Map<String, Object> config = new HashMap<>(settings.consumer());
    config.put("bootstrap.servers", settings.bootstrapServers());
    config.put("group.id", "defradb-signal-" + reader);
    config.put("enable.auto.commit", false);
    config.putIfAbsent("auto.offset.reset", "latest");
    config.putIfAbsent("allow.auto.create.topics", false);
    this.consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    this.partition = new TopicPartition(settings.topic(), 0);
  }

  @Override
  public List<String> poll() {
    if (!isPositioned) {
      if (isAbsent()) {
        return List.of();
      }
      commitInitialPosition();
      isPositioned = true;
    }
    List<String> texts = new ArrayList<>();
    for (ConsumerRecord<String, String> record : consumer.poll(WAIT)) {
      boolean isAddressed = record.key() == null || record.key().equals(prefix);
      if (isAddressed && record.value() != null) {
        texts.add(record.value());
      }
    }
    return texts;
  }

  /**
   * Returns whether the topic is missing. A consumer that has a missing topic assigned would
   * request it continuously and log each attempt.
   */
  private boolean isAbsent() {
    boolean isAbsent = consumer.partitionsFor(partition.topic()).isEmpty();
    if (isAbsent && !wasAbsent) {
      LOG.warn("The topic {} for signals does not exist yet", partition.topic());
    }
    wasAbsent |= isAbsent;
    return isAbsent;
  }

  /**
   * Commits the initial position, so that signals after it survive a restart until they are
   * executed.
   */
  private void commitInitialPosition() {
    consumer.assign(List.of(partition));
    if (wasAbsent) {
      consumer.seekToBeginning(List.of(partition));
    }
    if (consumer.committed(Set.of(partition)).get(partition) == null) {
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(consumer.position(partition))));
    }
  }

  @Override
  public void acknowledge() {
    consumer.commitSync();
  }

  @Override
  public void close() {
    consumer.close();
  }
}
