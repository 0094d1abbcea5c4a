package io.defradb.replication.protocol.push;

import io.defradb.db.MergeOutcome.Refusal;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * Counts the commits from peers that were rejected because their signers may not change the
 * document, and logs the first ones of each minute. Thread-safe.
 */
final class UnauthorizedCommits {
  private static final Logger LOG = Loggers.get("net");
  private static final int LINES_MAX = 10;
  private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  private final LongAdder count = new LongAdder();
  private long windowBegan = System.nanoTime();
  private int lines;
  private long unlogged;

  long count() {
    return count.sum();
  }

  /**
   * Records the rejections for one received commit, at least one, and returns the error for the
   * peer.
   */
  DefraException note(List<Refusal> refusals, String peerId) {
    count.add(refusals.size());
    Refusal first = refusals.getFirst();
    String signer = first.signer() == null ? "none" : first.signer();
    long before = admitLine(refusals.size() - 1);
    if (before >= 0) {
      LOG.atWarn()
          .addKeyValue("DocID", first.docId())
          .addKeyValue("Signer", signer)
          .addKeyValue("Peer", peerId)
          .addKeyValue("Unlogged", before)
          .log("Rejected a commit: its signer may not change the document");
    }
    return new DefraException(
        ErrorCode.FORBIDDEN,
        "not authorized to change the document",
        "DocID",
        first.docId(),
        "Signer",
        signer);
  }

  /**
   * Returns the number of rejections that were not logged since the last line, or -1 if this one
   * must not be logged either.
   */
  private synchronized long admitLine(int others) {
    long now = System.nanoTime();
    if (now - windowBegan >= WINDOW_NANOS) {
      windowBegan = now;
      lines = 0;
    }
    unlogged += others;
    if (lines == LINES_MAX) {
      unlogged++;
      return -1;
    }
    lines++;
    long before = unlogged;
    unlogged = 0;
    return before;
  }
}
