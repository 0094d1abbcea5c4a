package io.defradb.connect.source.record;

import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka Connect {@code SourceRecord} in which the source connector publishes a change event. It
 * has a cheap hash code, and does not use the commit's time as its timestamp. The timestamp is the
 * worker's clock when the record is created. Brokers reject records that are an hour ahead of them
 * and delete those older than their retention, so the node's time is only in the value. The hash is
 * cheap, because an exactly-once worker keeps each record in a hash map until its transaction
 * commits, and the inherited hash reads every schema and value.
 */
final class EventRecord extends SourceRecord {
  private final int hash;

  /**
   * @param hash derived from the key and the headers only
   */
  EventRecord(
      Map<String, Object> partition,
      Map<String, Object> offset,
      String topic,
      int hash,
      Struct key,
      @Nullable Schema schema,
      @Nullable Object value,
      Iterable<Header> headers) {
    super(
        partition,
        offset,
        topic,
        null,
        key.schema(),
        key,
        schema,
        value,
        System.currentTimeMillis(), // as the producer would set it, for transforms
        headers);
    this.hash = hash;
  }

  /**
   * Returns a hash that is consistent with the inherited {@code equals}, which also compares the
   * key and the headers.
   */
  @Override
  public int hashCode() {
    return hash;
  }
}
