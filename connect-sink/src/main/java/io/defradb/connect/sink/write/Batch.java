package io.defradb.connect.sink.write;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Consecutive records of one Kafka partition, which the sink connector writes to the DefraDB node
 * in one transaction.
 *
 * @param match how business keys find documents: {@code key} or {@code index}
 * @param upTo position after the batch is stored: at least the last record's offset
 * @param feedId feed of the node that returned the position; empty = any
 * @param after largest offset that the node has stored before; -1 = none
 */
public record Batch(
    String sink,
    TopicPartition partition,
    TopicIdentity identity,
    boolean isAdopted,
    String match,
    List<PendingRecord> records,
    long upTo,
    String feedId,
    long after) {
  public Batch {
    records = List.copyOf(records);
  }

  /** Returns the digest of the record at the position; empty if the batch does not contain it. */
  public String digest() {
    return records.isEmpty() ? "" : RecordDigest.of(records.get(records.size() - 1).record());
  }

  /** Returns the last record's timestamp; -1 = unknown. */
  long newestMillis() {
    Long written = records.get(records.size() - 1).record().timestamp();
    return written == null ? -1 : written;
  }

  /** Returns a batch of some records, which follow {@code after}. */
  Batch part(List<PendingRecord> records, long after) {
    long last = records.get(records.size() - 1).offset();
    return new Batch(sink, partition, identity, isAdopted, match, records, last, feedId, after);
  }
}
