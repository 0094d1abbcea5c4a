package io.defradb.replication;

import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;

/** Converts between sequence numbers of this node's log and the positions that peers store. */
public final class LogPosition {
  private LogPosition() {}

  /** Returns the position after an entry: its number, and its time to recognize another log. */
  public static Bytes after(long seq, LogReader log) {
    return log.entry(seq)
        .map(
            entry ->
                Bytes.wrap(
                    ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(seq)
                        .putLong(entry.time().toEpochMilli())
                        .array()))
        .orElse(Bytes.EMPTY);
  }

  /** Returns the number of a position's entry; 0 if this node was restored to before it. */
  public static long seq(Bytes position, LogReader log) {
    long seq =
        position.length() < Long.BYTES ? 0 : ByteBuffer.wrap(position.unsafeArray()).getLong();
    return seq > 0 && after(seq, log).equals(position) ? seq : 0;
  }
}
