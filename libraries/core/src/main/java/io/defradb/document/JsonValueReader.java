package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a UTF-8 input stream with a JSON array or newline-delimited JSON into its values, holding
 * only one in memory at a time. Any consecutive values are accepted, with or without newlines. It
 * finds only where values end and does not validate them. Not thread-safe.
 */
public final class JsonValueReader {
  private static final int VALUE_BYTES_MAX = 128 << 20;
  private static final int END = -1;
  private static final String CUT_SHORT = "unexpected end inside a value";

  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private int at;
  private int end;
  private byte[] value = new byte[1 << 10];
  private int length;
  private int line = 1;
  private int valueLine;
  private State state = State.BEFORE_FIRST;

  private enum State {
    BEFORE_FIRST,
    IN_ARRAY,
    IN_SEQUENCE,
    AT_END
  }

  /** Creates a reader, which does not close {@code in}. */
  public JsonValueReader(InputStream in) {
    this.in = in;
  }

  /**
   * Returns the text of the next value; null after the last one.
   *
   * @throws DefraException INVALID_JSON, or TOO_LARGE for a value of more than 128 MiB
   */
  public byte @Nullable [] next() throws IOException {
    if (state == State.AT_END) {
      return null;
    }
    int c = afterBlanks();
    if (state == State.BEFORE_FIRST) {
      state = c == '[' ? State.IN_ARRAY : State.IN_SEQUENCE;
      c = c == '[' ? afterBlanks() : c;
    } else if (state == State.IN_ARRAY && c != ']') {
      if (c != ',') {
        throw invalid(c == END ? CUT_SHORT : "missing ',' after array value");
      }
      c = afterBlanks();
      if (c == ']') {
        throw invalid("missing array value after ','");
      }
    }
    if (state == State.IN_SEQUENCE ? c == END : c == ']') {
      if (c == ']' && afterBlanks() != END) {
        throw invalid("unexpected text after the array");
      }
      state = State.AT_END;
      return null;
    }
    return value(c);
  }

  /** Returns whether the text is an array, as far as it has been read. */
  public boolean isArray() {
    return state == State.IN_ARRAY;
  }

  /** Returns the line in which the last value begins, from 1. */
  public int line() {
    return valueLine;
  }

  private byte[] value(int first) throws IOException {
    valueLine = line;
    length = 0;
    if (first == '{' || first == '[') {
      add(first);
      container();
    } else if (first == '"') {
      add(first);
      string();
    } else {
      scalar(first);
    }
    return Arrays.copyOf(value, length);
  }

  private void container() throws IOException {
    for (int depth = 1; depth > 0; ) {
      int c = required();
      add(c);
      switch (c) {
        case '{', '[' -> depth++;
        case '}', ']' -> depth--;
        case '"' -> string();
        default -> {}
      }
    }
  }

  private void string() throws IOException {
    int c;
    do {
      c = required();
      add(c);
      if (c == '\\') {
        add(required());
      }
    } while (c != '"');
  }

  private void scalar(int first) throws IOException {
    int c = first;
    while (c != END && c != ',' && c != ']' && !isBlank(c)) {
      add(c);
      c = read();
    }
    if (c != END) {
      at--;
    }
    if (length == 0) {
      throw first == END ? cutShort() : invalid("missing value");
    }
  }

  private int afterBlanks() throws IOException {
    int c = read();
    while (isBlank(c)) {
      line += c == '\n' ? 1 : 0;
      c = read();
    }
    return c;
  }

  private static boolean isBlank(int c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }

  private int required() throws IOException {
    int c = read();
    if (c == END) {
      throw cutShort();
    }
    return c;
  }

  private int read() throws IOException {
    if (at == end) {
      at = 0;
      end = Math.max(0, in.read(buffer));
    }
    return end == 0 ? END : buffer[at++] & 0xff;
  }

  private void add(int c) {
    line += c == '\n' ? 1 : 0;
    if (length == value.length) {
      if (length == VALUE_BYTES_MAX) {
        throw new DefraException(
            ErrorCode.TOO_LARGE, "a JSON value is too large", "MaxBytes", VALUE_BYTES_MAX);
      }
      value = Arrays.copyOf(value, Math.min(VALUE_BYTES_MAX, 2 * length));
    }
    value[length++] = (byte) c;
  }

  private DefraException cutShort() {
    return invalid(CUT_SHORT + (line > 1 ? " that begins in line " + valueLine : ""));
  }

  private DefraException invalid(String fault) {
    var invalid = new DefraException(ErrorCode.INVALID_JSON, "cannot parse JSON: " + fault);
    return line > 1 ? invalid.with("Line", line) : invalid;
  }
}
