package io.defradb.libp2p.protobuf;

import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes a Protocol Buffers message field by field, used for libp2p messages without generated
 * code. Fields are written in the order of the calls. Empty values are written, too; to omit a
 * field, do not write it. Not thread-safe.
 */
public final class ProtobufWriter {
  private static final int VARINT_BYTES_MAX = 10;

  private byte[] bytes = new byte[128];
  private int length;

  /** Writes an unsigned number. */
  public ProtobufWriter varint(int field, long value) {
    tag(field, ProtobufReader.VARINT);
    putVarint(value);
    return this;
  }

  public ProtobufWriter bool(int field, boolean value) {
    return varint(field, value ? 1 : 0);
  }

  /** Writes a number in 8 bytes, as fields of type {@code fixed64} have it. */
  public ProtobufWriter fixed64(int field, long value) {
    tag(field, ProtobufReader.FIXED_64);
    byte[] number =
        ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
    put(number, number.length);
    return this;
  }

  public ProtobufWriter bytes(int field, Bytes value) {
    return bytes(field, value.unsafeArray());
  }

  public ProtobufWriter text(int field, String value) {
    return bytes(field, value.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes an embedded message. */
  public ProtobufWriter message(int field, ProtobufWriter message) {
    tag(field, ProtobufReader.LENGTH_FIRST);
    putVarint(message.length);
    put(message.bytes, message.length);
    return this;
  }

  private ProtobufWriter bytes(int field, byte[] value) {
    tag(field, ProtobufReader.LENGTH_FIRST);
    putVarint(value.length);
    put(value, value.length);
    return this;
  }

  /** Returns the number of bytes written so far. */
  public int length() {
    return length;
  }

  /** Returns a copy of the written bytes. */
  public Bytes toBytes() {
    return Bytes.wrap(Arrays.copyOf(bytes, length));
  }

  private void tag(int field, int wireType) {
    putVarint((long) field << 3 | wireType);
  }

  private void putVarint(long value) {
    reserve(VARINT_BYTES_MAX);
    long left = value;
    while ((left & ~0x7fL) != 0) {
      bytes[length++] = (byte) (left | 0x80);
      left >>>= 7;
    }
    bytes[length++] = (byte) left;
  }

  private void put(byte[] value, int count) {
    reserve(count);
    System.arraycopy(value, 0, bytes, length, count);
    length += count;
  }

  private void reserve(int count) {
    if (bytes.length - length < count) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(length, count)));
    }
  }
}
