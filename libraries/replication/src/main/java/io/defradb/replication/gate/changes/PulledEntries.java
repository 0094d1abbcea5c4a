package io.defradb.replication.gate.changes;

import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;

/** Finds out how much of this node's log a client of the pull protocol has received. */
public final class PulledEntries {
  private PulledEntries() {}

  /**
   * Returns the log entry up to which a position covers all collections; 0 if it is empty, or not a
   * position of this log.
   */
  public static long end(Bytes position, LogReader log) {
    PullPosition decoded = PullPosition.decode(position);
    return decoded == null ? 0 : decoded.reached(LogPosition.seq(decoded.log(), log));
  }
}
