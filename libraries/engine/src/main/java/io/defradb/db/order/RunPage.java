package io.defradb.db.order;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive entries of a run, which are stored and encrypted as one value: their count, the end
 * of each, and their bytes.
 */
final class RunPage implements SortedEntries {
  /** The size of every page but the last of its level. */
  static final int ENTRIES = 128;

  private final ByteBuffer stored;

  RunPage(byte[] stored) {
    this.stored = ByteBuffer.wrap(stored);
  }

  static byte[] encode(List<byte[]> entries) {
    int start = (entries.size() + 1) * Integer.BYTES;
    int length = start;
    for (byte[] entry : entries) {
      length += entry.length;
    }
    ByteBuffer out = ByteBuffer.allocate(length).putInt(entries.size()).position(start);
    for (int i = 0; i < entries.size(); i++) {
      out.put(entries.get(i));
      out.putInt((i + 1) * Integer.BYTES, out.position());
    }
    return out.array();
  }

  @Override
  public long size() {
    return stored.getInt(0);
  }

  @Override
  public byte[] get(long position) {
    int at = (int) position * Integer.BYTES;
    int start = at == 0 ? (stored.getInt(0) + 1) * Integer.BYTES : stored.getInt(at);
    return Arrays.copyOfRange(stored.array(), start, stored.getInt(at + Integer.BYTES));
  }

  int bytes() {
    return stored.capacity();
  }
}
