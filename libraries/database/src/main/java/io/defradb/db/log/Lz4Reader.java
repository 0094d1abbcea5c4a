package io.defradb.db.log;

import java.util.Arrays;

/**
 * Decompresses only the beginning of an LZ4-compressed change log value, so that an entry can be
 * read without decompressing the commit blocks stored after it. It extracts the leading
 * length-prefixed parts. An LZ4 block consists of sequences of a token, literals, and a match that
 * refers back.
 */
final class Lz4Reader {
  private static final int FIRST_BYTES = 512;
  private static final int MATCH_BYTES_MIN = 4;
  private static final int LENGTH_BYTES_MAX = 5;
  private static final int NIBBLE_FULL = 15;

  private final byte[] in;
  private final int length;
  private int at;
  private byte[] out;
  private int filled;
  private int missing;
  private int partAt;

  private Lz4Reader(int parts, byte[] in, int from, int length) {
    this.missing = parts;
    this.in = in;
    this.at = from;
    this.length = length;
    this.out = new byte[Math.min(length, parts * FIRST_BYTES)];
  }

  /**
   * Returns the beginning of the plain bytes, with at least the first {@code parts}. Throws
   * CORRUPT.
   *
   * @param from where the LZ4 block begins; it ends with {@code stored}
   * @param length of all plain bytes
   */
  static byte[] firstParts(int parts, byte[] stored, int from, int length) {
    return new Lz4Reader(parts, stored, from, length).read();
  }

  private byte[] read() {
    while (!hasFirstParts()) {
      int token = octet();
      literals(length(token >>> 4));
      if (filled < length) {
        int distance = octet() | octet() << 8;
        match(distance, length(token & NIBBLE_FULL) + MATCH_BYTES_MIN);
      }
    }
    return out;
  }

  private boolean hasFirstParts() {
    while (missing > 0 && filled < length) {
      int end = partEnd();
      if (end < 0 || end > filled) {
        return false;
      }
      partAt = end;
      missing--;
    }
    return true;
  }

  /**
   * Returns where the part at {@link #partAt} ends; negative if that is not known yet or invalid.
   */
  private int partEnd() {
    int size = 0;
    for (int i = 0; i < Math.min(filled - partAt, LENGTH_BYTES_MAX); i++) {
      byte next = out[partAt + i];
      size |= (next & 0x7f) << 7 * i;
      if (next >= 0) {
        return size < 0 ? -1 : partAt + i + 1 + size;
      }
    }
    return -1;
  }

  private int octet() {
    if (at >= in.length) {
      throw ByteSource.corrupt(null);
    }
    return in[at++] & 0xff;
  }

  private int length(int nibble) {
    int sum = nibble;
    if (nibble == NIBBLE_FULL) {
      int more;
      do {
        more = octet();
        sum += more;
        require(sum <= length);
      } while (more == 0xff);
    }
    return sum;
  }

  private void literals(int count) {
    require(count <= in.length - at);
    ensureCapacity(count);
    System.arraycopy(in, at, out, filled, count);
    at += count;
    filled += count;
  }

  /** Copies a match. It may overlap with its own output, which then repeats. */
  private void match(int distance, int count) {
    require(distance > 0 && distance <= filled);
    ensureCapacity(count);
    if (distance >= count) {
      System.arraycopy(out, filled - distance, out, filled, count);
      filled += count;
      return;
    }
    for (int end = filled + count; filled < end; filled++) {
      out[filled] = out[filled - distance];
    }
  }

  private void ensureCapacity(int count) {
    require(count <= length - filled);
    if (count > out.length - filled) {
      out = Arrays.copyOf(out, Math.min(length, Math.max(filled + count, 2 * out.length)));
    }
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw ByteSource.corrupt(null);
    }
  }
}
