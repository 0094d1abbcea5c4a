package io.defradb.ipld;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes canonical CBOR to a growing array: integers and lengths in their shortest form, floats in
 * the shortest of 16, 32 and 64 bits that represents them exactly. The caller sorts map keys. Not
 * thread-safe.
 */
public final class CborWriter {
  static final int UNSIGNED = 0;
  static final int NEGATIVE = 1;
  static final int BYTES = 2;
  static final int TEXT = 3;
  static final int ARRAY = 4;
  static final int MAP = 5;
  static final int TAG = 6;
  static final int LINK_TAG = 42;

  /** The start of every link to a block, up to its digest. */
  private static final byte[] BLOCK_LINK = Bytes.hex("d82a58250001711220").toArray();

  private byte[] buffer;
  private int length;

  public CborWriter(int capacity) {
    buffer = new byte[capacity];
  }

  public CborWriter mapHeader(int entries) {
    return head(MAP, entries);
  }

  public CborWriter arrayHeader(int items) {
    return head(ARRAY, items);
  }

  public CborWriter integer(long value) {
    return value >= 0 ? head(UNSIGNED, value) : head(NEGATIVE, ~value);
  }

  /** Writes an unsigned 64-bit integer. */
  public CborWriter unsigned(long value) {
    return head(UNSIGNED, value);
  }

  public CborWriter bool(boolean value) {
    return simple(value ? 0xf5 : 0xf4);
  }

  public CborWriter nullValue() {
    return simple(0xf6);
  }

  /**
   * Writes text. An unpaired surrogate from {@link CborReader#text} becomes its original byte
   * again.
   */
  public CborWriter text(String text) {
    int chars = text.length();
    int start = length;
    head(TEXT, chars);
    ensureCapacity(chars);
    for (int i = 0; i < chars; i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        length = start; // restart with the length in UTF-8
        byte[] utf8 = InvalidUtf8.encode(text);
        return head(TEXT, utf8.length).raw(utf8);
      }
      buffer[length + i] = (byte) c;
    }
    length += chars;
    return this;
  }

  public CborWriter bytes(byte[] bytes) {
    return head(BYTES, bytes.length).raw(bytes);
  }

  public CborWriter bytes(Bytes bytes) {
    return bytes(bytes.unsafeArray());
  }

  /** Writes text as a byte string. */
  public CborWriter bytesOf(String text) {
    return bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a CID as tag 42, with a {@code 00} byte before the CID's bytes. */
  public CborWriter link(Cid cid) {
    if (cid.codec() == Cid.DAG_CBOR) {
      return raw(BLOCK_LINK).raw(cid.digest().unsafeArray());
    }
    byte[] bytes = cid.toBytes();
    head(TAG, LINK_TAG);
    head(BYTES, bytes.length + 1);
    ensureCapacity(1);
    buffer[length++] = 0;
    return raw(bytes);
  }

  public CborWriter float64(double value) {
    float single = (float) value;
    if (Double.isNaN(value)
        || Double.doubleToRawLongBits(single) == Double.doubleToRawLongBits(value)) {
      return float32(single);
    }
    ensureCapacity(9);
    buffer[length++] = (byte) 0xfb;
    return fixed(Double.doubleToRawLongBits(value), 8);
  }

  public CborWriter float32(float value) {
    int half = Half.bitsOf(value);
    if (half >= 0) {
      ensureCapacity(3);
      buffer[length++] = (byte) 0xf9;
      return fixed(half, 2);
    }
    ensureCapacity(5);
    buffer[length++] = (byte) 0xfa;
    return fixed(Float.floatToRawIntBits(value), 4);
  }

  /** Writes CBOR that is already encoded. */
  public CborWriter raw(byte[] bytes) {
    return raw(bytes, 0, bytes.length);
  }

  /** Writes a part of an array that holds encoded CBOR. */
  public CborWriter raw(byte[] bytes, int from, int count) {
    ensureCapacity(count);
    System.arraycopy(bytes, from, buffer, length, count);
    length += count;
    return this;
  }

  /** Discards what was written, and keeps the array. */
  public CborWriter clear() {
    length = 0;
    return this;
  }

  public int length() {
    return length;
  }

  public byte[] toBytes() {
    return Arrays.copyOf(buffer, length);
  }

  private CborWriter simple(int code) {
    ensureCapacity(1);
    buffer[length++] = (byte) code;
    return this;
  }

  private CborWriter head(int major, long value) {
    ensureCapacity(9);
    int type = major << 5;
    if (value >= 0 && value < 24) {
      buffer[length++] = (byte) (type | (int) value);
      return this;
    }
    int width = value < 0 || value > 0xffffffffL ? 8 : value > 0xffff ? 4 : value > 0xff ? 2 : 1;
    buffer[length++] = (byte) (type | 24 + Integer.numberOfTrailingZeros(width));
    return fixed(value, width);
  }

  private CborWriter fixed(long value, int width) {
    for (int shift = (width - 1) * 8; shift >= 0; shift -= 8) {
      buffer[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  private void ensureCapacity(int more) {
    if (buffer.length - length < more) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more));
    }
  }
}
