package io.defradb.connect.source;

import io.defradb.connect.source.offset.SourcePartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Finds the partitions of which no record is in Kafka or on its way, so that Connect will store no
 * offset. For the task's thread.
 *
 * <p>A worker that sends at least once reports each dropped record. One that sends exactly once
 * reports nothing of a transaction whose records were all dropped, except for its commit.
 */
final class DroppedRecords {
  private final Acknowledgements acknowledgements;
  private final boolean isExactlyOnce;

  /** The numbers of records by partition; with exactly once, only of those not yet committed. */
  private final Map<Map<String, ?>, Long> sent = new HashMap<>();

  /** The number of commits after which Connect has finished with all sent records. */
  private long finishedAt;

  DroppedRecords(Acknowledgements acknowledgements, boolean isExactlyOnce) {
    this.acknowledgements = acknowledgements;
    this.isExactlyOnce = isExactlyOnce;
  }

  /**
   * Notes the records of a poll.
   *
   * @param mayStayOpen whether a commit can precede the last of them, and no other follow
   */
  void sent(List<SourceRecord> records, boolean mayStayOpen) {
    if (records.isEmpty()) {
      return;
    }
    forgetCommitted();
    records.forEach(record -> sent.merge(record.sourcePartition(), 1L, Long::sum));
    finishedAt = mayStayOpen ? Long.MAX_VALUE : acknowledgements.commits() + 1;
  }

  /** Returns whether Connect has dropped all records of a partition, if it has had any. */
  boolean areAllDropped(SourcePartition partition) {
    forgetCommitted();
    long count = sent.getOrDefault(partition.toPartition(), 0L);
    return !acknowledgements.hasReachedKafka(partition)
        && count == (isExactlyOnce ? 0 : acknowledgements.droppedCount(partition));
  }

  private void forgetCommitted() {
    if (isExactlyOnce && acknowledgements.commits() >= finishedAt) {
      sent.clear();
    }
  }
}
