package io.defradb.db.feed;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The registration of a change feed reader on the node, like a replication slot: the node retains
 * the before and after images of the changes that it has not read yet. Images from {@code seq} on
 * are retained until the registration expires.
 *
 * @param report what the reader has delivered to Kafka, if it is a source connector
 */
public record FeedConsumer(
    String name, long seq, Instant expires, @Nullable DeliveryReport report) {
  public FeedConsumer(String name, long seq, Instant expires) {
    this(name, seq, expires, null);
  }

  /** Returns false if the consumer is known not to read a collection. */
  public boolean mayRead(String collection) {
    return report == null
        || report.collections().isEmpty()
        || report.collections().containsKey(collection);
  }

  /**
   * Returns the last entry that the consumer has read. A source connector registers that entry
   * itself.
   */
  public long readSeq() {
    return report == null ? seq - 1 : seq;
  }
}
