package io.defradb.ipld;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Arrays;

/**
 * A pull parser for CBOR with definite lengths, which reads from a range of a byte array. Every
 * length is checked against the remaining input before memory is allocated. Throws {@code
 * INVALID_CBOR}. Not thread-safe.
 */
public final class CborReader {
  /** The types of items. */
  public enum Type {
    INTEGER,
    BYTES,
    TEXT,
    ARRAY,
    MAP,
    LINK,
    BOOL,
    NULL,
    FLOAT
  }

  private final byte[] buffer;
  private final int end;
  private int at;

  public CborReader(byte[] buffer, int from, int count) {
    this.buffer = buffer;
    this.at = from;
    this.end = from + count;
  }

  public boolean isAtEnd() {
    return at == end;
  }

  /** Returns the array index of the next item. */
  public int position() {
    return at;
  }

  public Type peek() {
    int head = byteAt(at);
    return switch (head >>> 5) {
      case CborWriter.UNSIGNED, CborWriter.NEGATIVE -> Type.INTEGER;
      case CborWriter.BYTES -> Type.BYTES;
      case CborWriter.TEXT -> Type.TEXT;
      case CborWriter.ARRAY -> Type.ARRAY;
      case CborWriter.MAP -> Type.MAP;
      case CborWriter.TAG -> Type.LINK;
      default ->
          switch (head) {
            case 0xf4, 0xf5 -> Type.BOOL;
            case 0xf6 -> Type.NULL;
            case 0xf9, 0xfa, 0xfb -> Type.FLOAT;
            default -> throw invalid("unsupported simple value");
          };
    };
  }

  public int mapHeader() {
    return count(CborWriter.MAP);
  }

  public int arrayHeader() {
    return count(CborWriter.ARRAY);
  }

  /** Reads a signed 64-bit integer. */
  public long integer() {
    int major = byteAt(at) >>> 5;
    if (major > CborWriter.NEGATIVE) {
      throw invalid("expected an integer");
    }
    long value = argument();
    if (value < 0) {
      throw invalid("the integer exceeds 64 bits");
    }
    return major == CborWriter.UNSIGNED ? value : ~value;
  }

  /** Reads an unsigned 64-bit integer. */
  public long unsigned() {
    if (byteAt(at) >>> 5 != CborWriter.UNSIGNED) {
      throw invalid("expected an unsigned integer");
    }
    return argument();
  }

  public boolean bool() {
    int head = byteAt(at++);
    if (head != 0xf4 && head != 0xf5) {
      throw invalid("expected a boolean");
    }
    return head == 0xf5;
  }

  public void nullValue() {
    if (byteAt(at++) != 0xf6) {
      throw invalid("expected null");
    }
  }

  /** Reads a float of 16, 32 or 64 bits. */
  public double float64() {
    int head = byteAt(at++);
    return switch (head) {
      case 0xf9 -> Half.valueOf((int) fixed(2));
      case 0xfa -> Float.intBitsToFloat((int) fixed(4));
      case 0xfb -> Double.longBitsToDouble(fixed(8));
      default -> throw invalid("expected a float");
    };
  }

  public Bytes bytes() {
    int count = count(CborWriter.BYTES);
    at += count;
    return Bytes.wrap(Arrays.copyOfRange(buffer, at - count, at));
  }

  public String text() {
    int count = count(CborWriter.TEXT);
    at += count;
    return InvalidUtf8.decode(buffer, at - count, count);
  }

  /**
   * Reads a string, and returns the equal element of {@code likely}, which must be ASCII, if any.
   */
  public String text(String[] likely) {
    int count = count(CborWriter.TEXT);
    at += count;
    for (String word : likely) {
      if (word.length() == count && isAt(at - count, word)) {
        return word;
      }
    }
    return InvalidUtf8.decode(buffer, at - count, count);
  }

  private boolean isAt(int from, String ascii) {
    for (int i = 0; i < ascii.length(); i++) {
      if (buffer[from + i] != ascii.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  public Cid link() {
    if (byteAt(at) >>> 5 != CborWriter.TAG || argument() != CborWriter.LINK_TAG) {
      throw invalid("expected a link");
    }
    int count = count(CborWriter.BYTES);
    if (count < 1 || buffer[at] != 0) {
      throw invalid("the link does not start with a zero byte");
    }
    at += count;
    return Cid.fromBytes(Arrays.copyOfRange(buffer, at - count + 1, at));
  }

  private int count(int major) {
    if (byteAt(at) >>> 5 != major) {
      throw invalid("unexpected type");
    }
    long count = argument();
    if (count < 0 || count > end - at) {
      throw invalid("the length exceeds the input");
    }
    return (int) count;
  }

  private long argument() {
    int info = byteAt(at++) & 31;
    if (info < 24) {
      return info;
    }
    if (info > 27) {
      throw invalid("indefinite lengths are not supported");
    }
    return fixed(1 << (info - 24));
  }

  private long fixed(int width) {
    if (width > end - at) {
      throw invalid("truncated item");
    }
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = value << 8 | (buffer[at++] & 0xff);
    }
    return value;
  }

  private int byteAt(int index) {
    if (index >= end) {
      throw invalid("truncated item");
    }
    return buffer[index] & 0xff;
  }

  private DefraException invalid(String what) {
    return new DefraException(ErrorCode.INVALID_CBOR, "invalid CBOR: " + what, "At", at);
  }
}
