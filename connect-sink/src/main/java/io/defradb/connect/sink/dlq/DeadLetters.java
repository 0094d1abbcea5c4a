package io.defradb.connect.sink.dlq;

import io.defradb.connect.sink.metrics.SinkMetrics;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends records that the Kafka sink cannot write to Kafka Connect's error reporter, for the dead
 * letter queue. The node's error is given as the reason. Without a reporter (the worker tolerates
 * no errors), the task fails on the first one. Safe for use by many threads.
 */
public final class DeadLetters {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);
  private static final int UNCONFIRMED_MAX = 1000;
  private static final long LOGGED_EVERY = 1000;
  private static final int REASON_CHARS_MAX = 4000;

  private final @Nullable ErrantRecordReporter reporter;
  private final SinkMetrics metrics;
  private final Queue<Future<Void>> unconfirmed = new ArrayDeque<>();
  private long reported;

  public DeadLetters(@Nullable ErrantRecordReporter reporter, SinkMetrics metrics) {
    this.reporter = reporter;
    this.metrics = metrics;
  }

  public synchronized void report(SinkRecord record, RuntimeException cause) {
    RuntimeException reason = bounded(cause);
    String place =
        record.originalTopic()
            + "-"
            + record.originalKafkaPartition()
            + " offset "
            + record.originalKafkaOffset();
    if (reporter == null) {
      throw new ConnectException(
          "The record at " + place + " cannot be written: " + reason.getMessage(), reason);
    }
    if (reported++ % LOGGED_EVERY == 0) {
      LOG.warn("Dead letter {} (number {} of this task): {}", place, reported, reason.getMessage());
    }
    metrics.deadLetter();
    unconfirmed.add(reporter.report(record, reason));
    if (unconfirmed.size() > UNCONFIRMED_MAX) {
      awaitOldest();
    }
  }

  /**
   * Shortens long reasons, which often contain the invalid value. Dead letters contain the reason
   * twice in their headers. They could exceed Kafka's limit, and no task would get past the record.
   */
  private static RuntimeException bounded(RuntimeException reason) {
    long chars = 0;
    for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
      chars += String.valueOf(cause.getMessage()).length();
    }
    if (chars <= REASON_CHARS_MAX) {
      return reason;
    }
    String text = String.valueOf(reason.getMessage());
    int end = Math.min(text.length(), REASON_CHARS_MAX);
    return new ConnectException(text.substring(0, end) + " ...");
  }

  /**
   * Waits until all reported records are in the dead letter queue. Their offsets must not be
   * committed earlier.
   */
  public synchronized void awaitStored() {
    while (!unconfirmed.isEmpty()) {
      awaitOldest();
    }
  }

  private void awaitOldest() {
    Future<Void> oldest = unconfirmed.remove();
    try {
      oldest.get();
    } catch (ExecutionException e) {
      throw new ConnectException("The dead letter queue rejected a record: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted while a dead letter was being stored", e);
    }
  }
}
