package io.defradb.connect.iceberg.event;

import io.defradb.connect.consumer.SnapshotCoverage;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** The effect that a Kafka record has on the rows of a table. */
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
   * @param seq the position in the feed as of which the event shows the document
   * @param isRead whether a snapshot has read the document
   * @param millis time at which the source connector made the event
   * @param document after the change, null = deleted
   * @param isFirstSnapshot whether its source has taken the snapshot for its first one, which has
   *     neither deletes nor markers
   */
  record Write(
      int partition,
      long offset,
      String docId,
      String feed,
      boolean isPartial,
      long seq,
      boolean isRead,
      long millis,
      String cid,
      @Nullable Struct document,
      boolean isFirstSnapshot,
      boolean isOfNamedGroup)
      implements Change {

    /** Creates a change that does not belong to a first snapshot. */
    public Write(
        int partition,
        long offset,
        String docId,
        String feed,
        boolean isPartial,
        long seq,
        boolean isRead,
        long millis,
        String cid,
        @Nullable Struct document) {
      this(
          partition, offset, docId, feed, isPartial, seq, isRead, millis, cid, document, false,
          false);
    }

    /** Returns the delete that a tombstone without headers means. It counts in every feed. */
    static Write tombstone(int partition, long offset, String docId) {
      return new Write(partition, offset, docId, "", true, 0, false, 0, "", null);
    }

    public boolean hasFeed() {
      return !feed.isEmpty();
    }

    /** Returns whether this is the tombstone of a delete, and not its event. */
    public boolean isTombstone() {
      return document == null && cid.isEmpty();
    }

    /**
     * Returns whether another state of the document in the same feed is newer. A snapshot is newer
     * than all events that were made before it, even if its node was copied back and counts again.
     *
     * @param otherMillis the other state's event was made no later than this
     */
    public boolean isOlderThan(long otherSeq, long otherMillis) {
      return seq < otherSeq && !(isRead && millis > otherMillis);
    }
  }

  /** An erasure, after which no file may contain the document. */
  record Erasure(int partition, long offset, String docId) implements Change {}

  /** The marker at the beginning of a repeated snapshot. It changes no row. */
  record SnapshotBegin(int partition, long offset, String docId, SnapshotCoverage coverage)
      implements Change {}

  /**
   * The marker at the end of a repeated snapshot. No document has its DocID.
   *
   * @param isPartial whether other feeds of the topic stay valid
   */
  record SnapshotEnd(
      int partition, long offset, String docId, boolean isPartial, SnapshotCoverage coverage)
      implements Change {
    /** Returns the marker as a delete of its own DocID, which shows the snapshot's feed. */
    public Write asEvent() {
      return new Write(
          partition,
          offset,
          docId,
          coverage.feed(),
          isPartial,
          coverage.seq(),
          false,
          coverage.millis(),
          "",
          null);
    }
  }
}
