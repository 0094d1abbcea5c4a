package io.defradb.multiformats;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Arrays;

/**
 * Encodes unsigned integers of up to 63 bits as multiformats varints ("unsigned-varint"). Each byte
 * has seven bits, the lowest first, and its top bit is set if more bytes follow. Only the shortest
 * form is valid.
 */
public final class Varint {
  /** Maximum length of a varint in bytes. */
  public static final int BYTES_MAX = 9;

  private Varint() {}

  /** Encodes a number, which must not be negative. */
  public static byte[] encode(long value) {
    byte[] bytes = new byte[BYTES_MAX];
    return Arrays.copyOf(bytes, put(value, bytes, 0));
  }

  /** Writes a number, which must not be negative, and returns the index after it. */
  public static int put(long value, byte[] out, int at) {
    if (value < 0) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "a varint cannot be negative");
    }
    long left = value;
    int end = at;
    while (left > 0x7f) {
      out[end++] = (byte) (left | 0x80);
      left >>>= 7;
    }
    out[end++] = (byte) left;
    return end;
  }

  /** Returns the encoded length of {@code value} in bytes. */
  public static int length(long value) {
    return Math.max(1, (70 - Long.numberOfLeadingZeros(value)) / 7);
  }

  /** Decodes the varint at {@code at}. Its {@link #length} gives the number of bytes read. */
  public static long decode(byte[] bytes, int at) {
    long value = 0;
    for (int i = 0; i < BYTES_MAX && at + i < bytes.length; i++) {
      int b = bytes[at + i];
      value |= (long) (b & 0x7f) << (7 * i);
      if (b >= 0) {
        if (b == 0 && i > 0) {
          throw new DefraException(ErrorCode.INVALID_ARGUMENT, "varint not minimally encoded");
        }
        return value;
      }
    }
    throw new DefraException(ErrorCode.INVALID_ARGUMENT, "varint is truncated or too long");
  }
}
