package io.defradb.connect.iceberg;

import io.defradb.connect.iceberg.settings.IcebergSettings;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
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

  private final Map<String, Object> consumerSettings;
  private final boolean isLossFatal;
  private final Retries queries;
  private final Map<TopicPartition, Long> beginnings = new HashMap<>();
  private @Nullable KafkaConsumer<byte[], byte[]> consumer;

  GapCheck(IcebergSettings settings, Runnable onRetry) {
    this.consumerSettings = settings.brokerAccess();
    this.isLossFatal = settings.isLossFatal();
    this.queries =
        new Retries(
            "Asking the broker for deleted records (see iceberg.kafka.*)",
            isLossFatal ? settings.retryTimeout() : ChronoUnit.FOREVER.getDuration(),
            onRetry);
  }

  /** Begins a delivery. Its records were fetched before, so one query per partition is enough. */
  void reset() {
    beginnings.clear();
  }

  /**
   * Checks the offset of a record. Returns false if the record must wait for the broker.
   *
   * @param expected the offset after the last record that was taken; 0 = none
   * @throws ConnectException if records are lost, or the broker cannot be asked
   */
  boolean check(String table, TopicPartition partition, long expected, long offset) {
    long afterMarker = expected + 1; // One offset may be the marker of a transaction.
    if (expected == 0 || offset <= afterMarker) {
      return true;
    }
    if (isLossFatal && !consumerSettings.containsKey(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG)) {
      throw new ConnectException(
          ("The table %s continues %s at offset %d instead of %d, and only the broker knows whether"
                  + " records are lost. Set iceberg.kafka.bootstrap.servers")
              .formatted(table, partition, offset, expected));
    }
    if (!beginnings.containsKey(partition) && !queries.attempt(() -> queryBeginning(partition))) {
      return !isLossFatal;
    }
    long beginning = Objects.requireNonNull(beginnings.get(partition));
    if (beginning > afterMarker) {
      reportLoss(
          "The table %s has %s up to offset %d, but the topic has deleted the records before %d"
              .formatted(table, partition, expected, beginning));
    }
    return true;
  }

  private void reportLoss(String loss) {
    if (isLossFatal) {
      throw new ConnectException(
          loss
              + ". Write the table again from a new snapshot, or accept the loss with"
              + " iceberg.fail-on-data-loss=false");
    }
    LOG.warn(loss);
  }

  private boolean queryBeginning(TopicPartition partition) {
    if (consumer == null) {
      var bytes = new ByteArrayDeserializer();
      consumer = new KafkaConsumer<>(consumerSettings, bytes, bytes);
    }
    beginnings.putAll(consumer.beginningOffsets(List.of(partition), TIMEOUT));
    return beginnings.containsKey(partition);
  }

  @Override
  public void close() {
    if (consumer != null) {
      consumer.close();
    }
  }
}
