package io.defradb.db.order;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the runs of one order.
 *
 * @param seq the last log entry whose changes the runs contain
 * @param runs oldest first
 */
record Manifest(long seq, List<Run> runs) {
  static final Manifest EMPTY = new Manifest(0, List.of());

  private static final byte VERSION = 1;
  private static final int RUN_BYTES = 3 * Long.BYTES + 1;

  Manifest {
    runs = List.copyOf(runs);
  }

  /** Returns the number of entries, including outdated entries and removals. */
  long size() {
    long size = 0;
    for (Run run : runs) {
      size += run.size();
    }
    return size;
  }

  byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(1 + Long.BYTES + runs.size() * RUN_BYTES).put(VERSION).putLong(seq);
    for (Run run : runs) {
      out.putLong(run.id())
          .putLong(run.size())
          .putLong(run.removals())
          .put((byte) (run.hasUnsortable() ? 1 : 0));
    }
    return out.array();
  }

  /** Returns {@code null} for a missing value or an unknown version. */
  static @Nullable Manifest decode(byte @Nullable [] stored) {
    if (stored == null || stored[0] != VERSION) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(stored).position(1);
    long seq = in.getLong();
    List<Run> runs = new ArrayList<>();
    while (in.hasRemaining()) {
      runs.add(new Run(in.getLong(), in.getLong(), in.getLong(), in.get() != 0));
    }
    return new Manifest(seq, runs);
  }
}
