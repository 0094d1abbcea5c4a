package io.defradb.replication;

import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;

/** Converts between sequence numbers of this node's log and the positions that peers store. */
public final class LogPosition {
  /** The length of a position that is not empty. */
  static final int BYTES = 2 * Long.BYTES;

  private LogPosition() {}

  /** Returns the position after an entry: its number, and its time to recognize another log. */
  public static Bytes after(long seq, LogReader log) {
    if (seq <= 0) {
      return Bytes.EMPTY;
    }
    long millis = log.entry(seq).map(entry -> entry.time().toEpochMilli()).orElse(0L);
    return Bytes.wrap(ByteBuffer.allocate(BYTES).putLong(seq).putLong(millis).array());
  }

  /** Returns the number of a position's entry; 0 if this node was restored to before it. */
  public static long seq(Bytes position, LogReader log) {
    long seq = claimedSeq(position);
    boolean isRemoved = seq > 0 && log.entry(seq).isEmpty();
    boolean isKnown =
        isRemoved ? wasInLog(seq, time(position), log) : after(seq, log).equals(position);
    return isKnown ? seq : 0;
  }

  /** Returns the number in a position, which may belong to another log. */
  public static long claimedSeq(Bytes position) {
    return position.length() < Long.BYTES ? 0 : ByteBuffer.wrap(position.unsafeArray()).getLong();
  }

  /** A position has no time if its entry was already removed when the position was made. */
  private static boolean wasInLog(long seq, Instant time, LogReader log) {
    return seq < log.newestSeq() && (time.equals(Instant.EPOCH) || !log.isOfOtherCopy(seq, time));
  }

  /** Returns the time of a position's entry by the clock of its node; the epoch if it has none. */
  public static Instant time(Bytes position) {
    return Instant.ofEpochMilli(
        position.length() < BYTES
            ? 0
            : ByteBuffer.wrap(position.unsafeArray()).getLong(Long.BYTES));
  }
}
