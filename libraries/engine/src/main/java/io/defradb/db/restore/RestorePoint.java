package io.defradb.db.restore;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import java.time.Instant;

/** A point in a node's log. It is always at the end of a transaction. */
public sealed interface RestorePoint {
  /** The end of the last transaction whose entries have no number above {@code seq}. */
  record Seq(long seq) implements RestorePoint {
    @Override
    public long resolve(LogReader log) {
      return log.entry(seq + 1).map(next -> next.txnId() - 1).orElse(seq);
    }

    @Override
    public Instant earliest(LogReader log) {
      long point = resolve(log);
      Instant time = Instant.EPOCH;
      try (LogReader.Entries entries = log.after(log.entry(point).isPresent() ? point - 1 : 0)) {
        for (LogEntry entry = entries.next();
            entry != null && entry.seq() <= point;
            entry = entries.next()) {
          time = entry.time();
        }
      }
      return time;
    }

    @Override
    public Instant latest(LogReader log) {
      long point = resolve(log);
      return log.entry(point + 1)
          .map(LogEntry::time)
          .orElseGet(() -> point >= log.newestSeq() ? Instant.MAX : earliest(log));
    }
  }

  /** The point before the first transaction that this node applied after {@code time}. */
  record Time(Instant time) implements RestorePoint {
    @Override
    public long resolve(LogReader log) {
      long earlier = 0; // not the later entry's predecessor, which retention may have removed
      try (LogReader.Entries entries = log.after(0)) {
        for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
          if (entry.time().isAfter(time)) {
            return Math.min(earlier, entry.txnId() - 1);
          }
          earlier = entry.seq();
        }
      }
      return earlier;
    }

    @Override
    public Instant earliest(LogReader log) {
      return time;
    }

    @Override
    public Instant latest(LogReader log) {
      return time;
    }
  }

  /** Returns the number of the last entry up to this point. */
  long resolve(LogReader log);

  /** Returns a time after which any change may be later than this point. */
  Instant earliest(LogReader log);

  /** Returns the last time at which the log is known to have ended at this point. */
  Instant latest(LogReader log);
}
