package io.defradb.libp2p.protobuf;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A pull parser for Protocol Buffers messages, used to decode libp2p messages without generated
 * code. It reads the fields in the order in which they are encoded:
 *
 * <pre>{@code
 * var in = new ProtobufReader(bytes);
 * while (in.next()) {
 *   switch (in.field()) {
 *     case 1 -> id = in.bytes();
 *     case 3 -> connection = in.varint();
 *     default -> {} // skipped, like fields whose value is not read
 *   }
 * }
 * }</pre>
 *
 * Allocates no more than the length of the message. Throws {@code PEER_FAULT} for a malformed
 * message: a truncated one, an unexpected field type or a number above 64 bits. Groups are not
 * supported.
 */
public final class ProtobufReader {
  static final int VARINT = 0;
  static final int FIXED_64 = 1;
  static final int LENGTH_FIRST = 2;
  static final int FIXED_32 = 5;

  private final byte[] bytes;
  private final int end;
  private int at;
  private int field;
  private int wireType;
  private long number;
  private int valueAt;

  public ProtobufReader(Bytes message) {
    this(message.unsafeArray(), 0, message.length());
  }

  private ProtobufReader(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.at = from;
    this.end = to;
  }

  /** Advances to the next field; returns false at the end. */
  public boolean next() {
    if (at == end) {
      return false;
    }
    long tag = readVarint();
    field = (int) Math.min(tag >>> 3, Integer.MAX_VALUE);
    wireType = (int) (tag & 7);
    if (field == 0 || tag < 0) {
      throw fault("invalid field number");
    }
    switch (wireType) {
      case VARINT -> number = readVarint();
      case FIXED_64 -> skip(Long.BYTES);
      case FIXED_32 -> skip(Integer.BYTES);
      case LENGTH_FIRST -> skip(readVarint());
      default -> throw fault("invalid wire type");
    }
    return true;
  }

  /** Returns the number of the current field. */
  public int field() {
    return field;
  }

  /**
   * Returns the value of a varint field. All 64 bits are used; treat it as unsigned where that
   * matters.
   */
  public long varint() {
    require(VARINT);
    return number;
  }

  public boolean bool() {
    return varint() != 0;
  }

  /** Returns the value of a field of type {@code fixed64}. */
  public long fixed64() {
    require(FIXED_64);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(valueAt);
  }

  /** Returns a copy of the value of a length-delimited field. */
  public Bytes bytes() {
    require(LENGTH_FIRST);
    return Bytes.wrap(Arrays.copyOfRange(bytes, valueAt, at));
  }

  /** Returns the value as text. Invalid UTF-8 is decoded to replacement characters. */
  public String text() {
    require(LENGTH_FIRST);
    return new String(bytes, valueAt, at - valueAt, StandardCharsets.UTF_8);
  }

  /** Returns a reader for the embedded message, without copying it. */
  public ProtobufReader message() {
    require(LENGTH_FIRST);
    return new ProtobufReader(bytes, valueAt, at);
  }

  private void require(int expected) {
    if (wireType != expected) {
      throw fault("unexpected field type");
    }
  }

  private void skip(long count) {
    if (count < 0 || count > end - at) {
      throw fault("truncated message");
    }
    valueAt = at;
    at += (int) count;
  }

  private long readVarint() {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      if (at == end) {
        throw fault("truncated message");
      }
      byte next = bytes[at++];
      if (shift == 63 && (next & 0xfe) != 0) {
        break;
      }
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw fault("varint too long");
  }

  private DefraException fault(String what) {
    return new DefraException(
        ErrorCode.PEER_FAULT, "malformed protobuf message", "Fault", what, "Field", field);
  }
}
