package io.defradb.db.restore;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import java.time.Duration;
import java.time.Instant;

/** Finds out whether a clock that was set back makes a time ambiguous in a log. */
final class ClockJumps {
  /** Concurrent transactions can commit in another order than that of their times. */
  private static final Duration DISORDER_MAX = Duration.ofMinutes(1);

  private ClockJumps() {}

  /**
   * Returns whether the last transaction up to a point has an earlier time than one before it, or a
   * transaction after the point has an earlier time than the point.
   *
   * @param from the entries up to this number are ignored
   * @param point the last entry that {@code time} was resolved to
   */
  static boolean surround(LogReader log, long from, long point, Instant time) {
    Instant latest = Instant.EPOCH;
    Instant ofTransaction = Instant.EPOCH;
    try (LogReader.Entries entries = log.after(from)) {
      for (LogEntry entry = entries.next(); entry != null; ) {
        ofTransaction = entry.time().isAfter(ofTransaction) ? entry.time() : ofTransaction;
        LogEntry next = entries.next();
        if (next == null || next.txnId() != entry.txnId()) {
          boolean isAfterPoint = entry.seq() > point;
          if ((isAfterPoint || next == null || next.seq() > point)
              && ofTransaction.plus(DISORDER_MAX).isBefore(isAfterPoint ? time : latest)) {
            return true;
          }
          latest = ofTransaction.isAfter(latest) ? ofTransaction : latest;
          ofTransaction = Instant.EPOCH;
        }
        entry = next;
      }
    }
    return false;
  }
}
