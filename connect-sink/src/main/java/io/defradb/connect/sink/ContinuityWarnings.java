package io.defradb.connect.sink;

import io.defradb.connect.sink.write.KnownPosition;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Warns if the node may lack records of a partition, or may get them in the wrong order. Correct
 * topics can look the same, so the task continues. For one thread.
 */
final class ContinuityWarnings {
  private static final long REPORT_PAUSE_NANOS = Duration.ofMinutes(10).toNanos();
  private static final long POSITION_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

  private final TopicPartition id;
  private final KnownPosition opened;
  private final boolean hasVersions;
  private final LongSupplier nanoTime;
  private final Consumer<String> log;

  /** The offset after the node's position or after the last delivered record; 0 = neither. */
  private long expected;

  /** Whether the sink has asked for the record at the node's position, and has got no record. */
  private boolean isPositionAwaited;

  private long awaitedSinceNanos;
  private boolean hasDelivered;
  private long reportedGap;
  private long reportedAtNanos;
  private long unreportedOffsets;

  /**
   * Begins at the node's position.
   *
   * @param hasVersions whether a version field orders the records of a key
   */
  ContinuityWarnings(
      TopicPartition id,
      KnownPosition opened,
      boolean hasVersions,
      LongSupplier nanoTime,
      Consumer<String> log) {
    this.id = id;
    this.opened = opened;
    this.hasVersions = hasVersions;
    this.nanoTime = nanoTime;
    this.log = log;
    this.expected = opened.offset() + 1;
    this.isPositionAwaited = !opened.digest().isEmpty();
    this.awaitedSinceNanos = nanoTime.getAsLong();
  }

  void check(SinkRecord record) {
    long offset = record.originalKafkaOffset();
    if (expected > 0) {
      checkGap(offset);
    } else if (!hasVersions
        && record.timestamp() != null
        && record.timestamp() > opened.addedAfterMillis()) {
      log.accept(
          id
              + " may have been added to its topic. If the sink had a backlog then, an older record"
              + " of another partition can overwrite a newer record: send the current rows and"
              + " deletes again");
    }
    expected = Math.max(offset + 1, expected);
    hasDelivered = true;
    isPositionAwaited = false;
  }

  /**
   * Transactions and compaction leave many gaps. A gap is therefore reported at once only if it is
   * more than twice as large as the last such gap, and the others are added up.
   */
  private void checkGap(long offset) {
    long gap = Math.max(0, offset - expected);
    if (gap == 1 && hasDelivered) { // the marker of a transaction
      return;
    }
    if (gap > 2 * reportedGap) {
      reportedGap = gap;
      reportGaps("%s continues at offset %d instead of %d".formatted(id, offset, expected));
    } else {
      unreportedOffsets += gap;
    }
  }

  /**
   * Reports the gaps that were added up, and a position whose record does not come, if that is due.
   *
   * @param isPaused whether the task itself holds the partition's records back
   */
  void flush(boolean isPaused) {
    long now = nanoTime.getAsLong();
    if (unreportedOffsets > 0 && now - reportedAtNanos >= REPORT_PAUSE_NANOS) {
      close();
    }
    if (isPaused) {
      awaitedSinceNanos = now;
    } else if (isPositionAwaited && now - awaitedSinceNanos >= POSITION_WAIT_NANOS) {
      isPositionAwaited = false;
      log.accept(
          ("%s has not delivered offset %d again, which the node has stored last. If retention has"
                  + " also deleted later records, the node lacks them: send the current rows again."
                  + " With admin.bootstrap.servers, the task can tell")
              .formatted(id, opened.offset()));
    }
  }

  /** Notes the first offset that the broker has. */
  void beginsAt(long offset) {
    isPositionAwaited = false;
    if (expected > 0 && offset > expected) {
      checkGap(offset);
      expected = offset;
    }
  }

  /** Reports the gaps that were added up. */
  void close() {
    if (unreportedOffsets > 0) {
      reportGaps(
          "%s has skipped %d further offsets before %d".formatted(id, unreportedOffsets, expected));
      unreportedOffsets = 0;
    }
  }

  private void reportGaps(String finding) {
    reportedAtNanos = nanoTime.getAsLong();
    log.accept(
        finding
            + ". Unless compaction, transactions or filters are the cause, retention has deleted"
            + " records that the node lacks: send the current rows again");
  }

  /** Notes that the sink has created a collection for a record that was not checked yet. */
  void created(String collection) {
    if (expected > 0) {
      log.accept(
          ("The sink has created the collection %s although it has written %s up to offset %d. If"
                  + " the collection was dropped, it lacks the earlier rows: send the current rows again")
              .formatted(collection, id, expected - 1));
    }
  }
}
