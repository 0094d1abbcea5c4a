package io.defradb.connect.iceberg.event;

import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** The effect that a Kafka record has on the row of one document. */
public sealed interface Change {
  int partition();

  long offset();

  String docId();

  /**
   * A create, update or delete.
   *
   * @param feed the node's log that {@code seq} belongs to; changes if the node gets a new store
   * @param isPartial whether other feeds of the topic stay valid, as those of hubs, groups and
   *     evicting nodes do
   * @param millis time at which the source connector made the event
   * @param document after the change, null = deleted
   */
  record Write(
      int partition,
      long offset,
      String docId,
      String feed,
      boolean isPartial,
      long seq,
      long millis,
      String cid,
      @Nullable Struct document)
      implements Change {

    /** Returns the delete that a tombstone means. It has no feed, and counts in every feed. */
    static Write tombstone(int partition, long offset, String docId) {
      return new Write(partition, offset, docId, "", true, 0, 0, "", null);
    }

    public boolean isTombstone() {
      return document == null && feed.isEmpty();
    }
  }

  /** An erasure, after which no file may contain the document. */
  record Erasure(int partition, long offset, String docId) implements Change {}
}
