package io.defradb.connect.iceberg;

import io.defradb.connect.iceberg.event.RejectedRecordException;
import io.defradb.connect.iceberg.metrics.IcebergMetrics;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Passes rejected records to Kafka Connect's error handling, or fails the task without one. */
final class DeadLetters {
  private static final long TIMEOUT_SECONDS = 120;

  /** A record stays in its topic, also after its document or the source was corrected. */
  private static final String WAY_PAST =
      "If the record itself is wrong or outdated, get past it: set errors.tolerance=all and"
          + " errors.deadletterqueue.topic.name until it is a dead letter. Its row is then outdated"
          + " until the document changes again, or the source sends a new snapshot";

  private final @Nullable ErrantRecordReporter reporter;
  private final IcebergMetrics metrics;

  DeadLetters(@Nullable ErrantRecordReporter reporter, IcebergMetrics metrics) {
    this.reporter = reporter;
    this.metrics = metrics;
  }

  /** Returns when the dead letter is stored, because the table's offset then passes the record. */
  void report(SinkRecord record, RejectedRecordException reason) {
    var failure =
        new DataException(
            String.format(
                "The record of %s-%d at offset %d is rejected: %s. %s",
                record.originalTopic(),
                record.originalKafkaPartition(),
                record.originalKafkaOffset(),
                reason.getMessage(),
                WAY_PAST));
    if (reporter == null) {
      throw failure;
    }
    try {
      reporter.report(record, failure).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      metrics.countDeadLetter();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("Interrupted while writing a dead letter", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new ConnectException("Writing a dead letter failed. " + failure.getMessage(), e);
    }
  }
}
