package io.defradb.connect.iceberg;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a topic has deleted records that its table lacks. Compaction and aborted
 * transactions also leave gaps between offsets, so the broker is asked where the partition begins.
 * For one thread.
 */
final class GapCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GapCheck.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

  private final Map<String, Object> consumerSettings;
  private final boolean isLossFatal;
  private final Map<TopicPartition, Long> beginnings = new HashMap<>();
  private @Nullable KafkaConsumer<byte[], byte[]> consumer;
  private long nextAttemptNanos = System.nanoTime();

  GapCheck(Map<String, Object> consumerSettings, boolean isLossFatal) {
    this.consumerSettings = consumerSettings;
    this.isLossFatal = isLossFatal;
  }

  /** Begins a delivery. Its records were fetched before, so one query per partition is enough. */
  void reset() {
    beginnings.clear();
  }

  /**
   * Checks the offset of a record.
   *
   * @param expected the offset after the last record that was taken; 0 = none
   * @throws ConnectException if records are lost
   */
  void check(String table, TopicPartition partition, long expected, long offset) {
    long afterMarker = expected + 1; // One offset may be the marker of a transaction.
    if (expected == 0 || offset <= afterMarker || System.nanoTime() - nextAttemptNanos < 0) {
      return;
    }
    long beginning;
    try {
      beginning = beginnings.computeIfAbsent(partition, this::queryBeginning);
    } catch (KafkaException e) {
      nextAttemptNanos = System.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
      LOG.warn(
          "The table {} continues {} at offset {} instead of {}. Whether retention has deleted"
              + " records is unknown, because the broker cannot be asked: set iceberg.kafka.*. {}",
          table,
          partition,
          offset,
          expected,
          e.getMessage());
      return;
    }
    if (beginning <= afterMarker) {
      return;
    }
    String loss =
        "The table %s has %s up to offset %d, but the topic has deleted the records before %d"
            .formatted(table, partition, expected, beginning);
    if (isLossFatal) {
      throw new ConnectException(
          loss
              + ". Write the table again from a new snapshot, or accept the loss with"
              + " iceberg.fail-on-data-loss=false");
    }
    LOG.warn(loss);
  }

  private long queryBeginning(TopicPartition partition) {
    if (consumer == null) {
      var bytes = new ByteArrayDeserializer();
      consumer = new KafkaConsumer<>(consumerSettings, bytes, bytes);
    }
    return Objects.requireNonNull(
        consumer.beginningOffsets(List.of(partition), TIMEOUT).get(partition));
  }

  @Override
  public void close() {
    if (consumer != null) {
      consumer.close();
    }
  }
}
