package io.defradb.replication.protocol.push;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Iterates over the fields of a CBOR map, for decoding the replication messages that peers
 * exchange, such as pushed commits and key requests. Names are case-insensitive, and unknown fields
 * can be skipped. Not thread-safe.
 */
public final class CborFields {
  private static final int DEPTH_MAX = 16;

  private final CborReader in;
  private int left;

  /** Throws INVALID_CBOR unless {@code message} begins with a map. */
  public CborFields(Bytes message) {
    this.in = new CborReader(message.unsafeArray(), 0, message.length());
    this.left = in.mapHeader();
  }

  public boolean hasNext() {
    return left > 0;
  }

  /** Returns the next field's name in lower case. Read or skip its value before the next call. */
  public String next() {
    left--;
    return in.text().toLowerCase(Locale.ROOT);
  }

  public CborReader value() {
    return in;
  }

  /** Reads a value of bytes; null is read as empty. */
  public Bytes bytesOrEmpty() {
    return skipNull() ? Bytes.EMPTY : in.bytes();
  }

  /**
   * Reads a list; null is read as empty.
   *
   * @param tooLarge the message of the TOO_LARGE error for more than {@code max} elements
   */
  public <T> List<T> list(Function<CborReader, T> element, int max, String tooLarge) {
    int count = skipNull() ? 0 : in.arrayHeader();
    if (count > max) {
      throw new DefraException(ErrorCode.TOO_LARGE, tooLarge, "Max", max);
    }
    return IntStream.range(0, count).mapToObj(i -> element.apply(in)).toList();
  }

  /** Skips the value if it is null, and returns whether it was. */
  public boolean skipNull() {
    boolean isNull = in.peek() == CborReader.Type.NULL;
    if (isNull) {
      in.nullValue();
    }
    return isNull;
  }

  public void skip() {
    skip(0);
  }

  private void skip(int depth) {
    switch (in.peek()) {
      case INTEGER -> in.integer();
      case BYTES -> in.bytes();
      case TEXT -> in.text();
      case BOOL -> in.bool();
      case NULL -> in.nullValue();
      case FLOAT -> in.float64();
      case LINK -> in.link();
      case ARRAY -> {
        for (int i = in.arrayHeader(); i > 0; i--) {
          skip(deeper(depth));
        }
      }
      case MAP -> {
        for (int i = in.mapHeader(); i > 0; i--) {
          in.text();
          skip(deeper(depth));
        }
      }
    }
  }

  private static int deeper(int depth) {
    if (depth >= DEPTH_MAX) {
      throw new DefraException(ErrorCode.INVALID_CBOR, "invalid message: too deep");
    }
    return depth + 1;
  }
}
