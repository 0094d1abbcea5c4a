package io.defradb.replication.job.restore;

import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedOrigins;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.replication.gate.Members;
import java.time.Instant;

/**
 * The earliest start of a node that may have followed a restore whose lost commits can still
 * return. A new feed proves a restore. Copied files leave no sign, so each start may follow one,
 * until the peers have had the chance to return what was lost. A hub stores its point. Unless the
 * feed was renewed, the point ends when all members have reported in one run. Other nodes use
 * {@link #seqOfReplicator}.
 *
 * @param seq the end of the log at that start. Later commits may have been made without knowledge
 *     of lost commits
 * @param isRenewed whether the feed was renewed at that start
 * @param lastStart when the hub was last started
 */
record RestorePoint(String feedId, long seq, boolean isRenewed, Instant lastStart) {
  /**
   * Returns the log position of the point for a node that asks the targets of its replicators for
   * lost commits. Its starts count until the recovery from a target has ended.
   *
   * @param startSeq the end of the log when the node started
   */
  static long seqOfReplicator(Transaction transaction, long startSeq) {
    long renewedSeq =
        FeedOrigins.read(transaction.local()).values().stream().findFirst().orElse(startSeq);
    return Math.min(renewedSeq, ReturnedDeletions.copySeq(transaction, startSeq));
  }

  /** Returns the point of the current start, given the stored point of the previous run. */
  RestorePoint after(ByteSource stored, Members members) {
    if (stored.isAtEnd() || !stored.text().equals(feedId)) {
      return new RestorePoint(feedId, seq, true, lastStart);
    }
    long earlier = stored.varint();
    boolean wasRenewed = stored.isAtEnd();
    return wasRenewed || !members.haveReportedSince(Instant.ofEpochSecond(stored.varint()))
        ? new RestorePoint(feedId, earlier, wasRenewed, lastStart)
        : this;
  }

  ByteSink write(ByteSink out) {
    out.text(feedId).varint(seq);
    return isRenewed ? out : out.varint(lastStart.getEpochSecond());
  }
}
