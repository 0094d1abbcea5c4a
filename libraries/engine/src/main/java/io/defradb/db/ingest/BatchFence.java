package io.defradb.db.ingest;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;

/**
 * The end of a hub's log, and its time, just before a batch was sent to it. A hub that was frozen
 * may receive a batch that another hub has applied meanwhile, together with later records. On top
 * of their commits, the old values would win.
 */
public record BatchFence(long seq, Instant time) {
  /** The age up to which a batch is accepted. It is less than a sink needs to leave a hub. */
  private static final Duration AGE_MAX = Duration.ofSeconds(2);

  private static final int ENTRIES_MAX = 100_000;

  /** Throws UNAVAILABLE if the batch is old and peers have delivered commits since it was sent. */
  void check(LogReader log, Instant now) {
    if (!now.isAfter(time.plus(AGE_MAX))) {
      return;
    }
    try (LogReader.Entries entries = log.after(seq)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        if (entry.origin() instanceof Origin.Remote || entry.seq() - seq > ENTRIES_MAX) {
          throw new DefraException(
              ErrorCode.UNAVAILABLE,
              "the batch was delayed, and another hub may have applied later records",
              "Sent",
              time);
        }
      }
    }
  }
}
