package io.defradb.connect.sink.write;

import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.mapping.UnmappableRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka record that the sink has not yet written to the DefraDB node, with its document operation
 * or its conversion error.
 *
 * @param operation {@code null} for a record that only moves the position
 * @param fault reason why it cannot be converted, for the dead letter queue; {@code null} = none
 */
public record PendingRecord(
    SinkRecord record, @Nullable Operation operation, @Nullable UnmappableRecordException fault) {

  /** Creates a record that was converted. */
  public PendingRecord(SinkRecord record, @Nullable Operation operation) {
    this(record, operation, null);
  }

  /** Returns the offset in its original topic, before any transform. */
  public long offset() {
    return record.originalKafkaOffset();
  }

  /** Returns the partition in the original topic, before any transform. */
  public static TopicPartition partition(SinkRecord record) {
    return new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
  }

  /**
   * Returns the time that the producer gave to the record; 0 if there is none. The times of brokers
   * do not show the order of records in different partitions.
   */
  public long createdMillis() {
    Long time = record.timestamp();
    return time != null && record.timestampType() == TimestampType.CREATE_TIME ? time : 0;
  }

  boolean isTruncate() {
    return operation != null && operation.isTruncate();
  }

  /** Returns the same record without its operation, so that it only moves the position. */
  PendingRecord withoutOperation() {
    return new PendingRecord(record, null, null);
  }
}
