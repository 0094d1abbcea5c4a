package io.defradb.db.order;

import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads some buckets of the log, and then all entries that the orders do not cover yet. */
final class SlicedEntries implements LogCursor {
  private final LogReader log;
  private final RangeUnion buckets;
  private final long covered;
  private LogReader.@Nullable Entries entries;

  /** The last entry that was returned or skipped, and the last entry of the current bucket. */
  private long seq;

  private long end;

  SlicedEntries(LogReader log, long after, List<RangeUnion.Range> ranges, long covered) {
    this.log = log;
    this.buckets = new RangeUnion(ranges, Long.BYTES);
    this.covered = covered;
    this.seq = after;
    this.end = after;
  }

  @Override
  public @Nullable LogEntry next() {
    while (seq >= end) {
      byte[] bucket = buckets.next();
      long before =
          bucket == null ? covered : Math.min(covered, ByteBuffer.wrap(bucket).getLong() - 1);
      end = before == covered ? Long.MAX_VALUE : before + LogOrder.BUCKET;
      if (before > seq) {
        close();
        seq = before;
      }
    }
    if (entries == null) {
      entries = log.after(seq);
    }
    LogEntry entry = entries.next();
    seq = entry == null ? seq : entry.seq();
    return entry;
  }

  @Override
  public void close() {
    if (entries != null) {
      entries.close();
      entries = null;
    }
  }
}
