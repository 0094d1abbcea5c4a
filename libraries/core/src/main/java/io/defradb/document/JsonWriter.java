package io.defradb.document;

import io.defradb.ipld.CborReader;
import io.defradb.text.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A streaming JSON generator that writes the HTTP API's output format to memory. It inserts the
 * commas itself. Strings are safe inside HTML and JavaScript ({@code <}, {@code >}, {@code &},
 * U+2028 and U+2029 are escaped), and numbers have their shortest form. Numbers that JSON cannot
 * represent become null. Long output is stored in several arrays, so that it grows without being
 * copied. Not thread-safe.
 */
public final class JsonWriter {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NULL = {'n', 'u', 'l', 'l'};
  private static final byte[] TRUE = {'t', 'r', 'u', 'e'};
  private static final byte[] FALSE = {'f', 'a', 'l', 's', 'e'};

  /**
   * The escape of each ASCII character: 0 for none, 'u' for a code, otherwise the letter after the
   * backslash.
   */
  private static final byte[] ESCAPES = new byte[128];

  static {
    Arrays.fill(ESCAPES, 0, 0x20, (byte) 'u');
    ESCAPES['\n'] = 'n';
    ESCAPES['\r'] = 'r';
    ESCAPES['\t'] = 't';
    ESCAPES['\b'] = 'b';
    ESCAPES['\f'] = 'f';
    ESCAPES['"'] = '"';
    ESCAPES['\\'] = '\\';
    ESCAPES['<'] = 'u';
    ESCAPES['>'] = 'u';
    ESCAPES['&'] = 'u';
  }

  /** The first byte of a CBOR text whose length is in the next byte. */
  private static final int SHORT_TEXT = 0x78;

  private static final char LINE_SEPARATOR = '\u2028';
  private static final char PARAGRAPH_SEPARATOR = '\u2029';

  /** Replaces bytes that are not valid UTF-8. */
  private static final char REPLACEMENT = '\ufffd';

  private static final int FIRST_BYTES = 512;

  /** Size from which an array is no longer replaced by a larger one. */
  private static final int PART_BYTES = 256 * 1024;

  private final Decimals decimals = new Decimals();
  private final List<ByteBuffer> full = new ArrayList<>();
  private int fullBytes;
  private byte[] buffer = new byte[FIRST_BYTES];
  private int length;
  private boolean isCommaDue;

  private final @Nullable BitSet floats;

  public JsonWriter() {
    this.floats = null;
  }

  /**
   * Creates a writer that records where floats begin, because the float 2.0 is written as {@code
   * 2}. Numbers inside JSON fields are not recorded.
   *
   * @param floats receives the offsets in bytes
   */
  public JsonWriter(BitSet floats) {
    this.floats = floats;
  }

  public JsonWriter beginObject() {
    return open('{');
  }

  public JsonWriter endObject() {
    return close('}');
  }

  public JsonWriter beginArray() {
    return open('[');
  }

  public JsonWriter endArray() {
    return close(']');
  }

  /** Writes the name of a member; its value must follow. */
  public JsonWriter name(String name) {
    string(name);
    put(':');
    isCommaDue = false;
    return this;
  }

  public JsonWriter string(String text) {
    comma();
    int chars = text.length();
    ensureCapacity(chars + 2);
    buffer[length++] = '"';
    for (int i = plain(text, chars); i < chars; i++) {
      char c = text.charAt(i);
      ensureCapacity(12); // an escaped character and the next one
      if (c < 0x80) {
        if (ESCAPES[c] == 0) {
          buffer[length++] = (byte) c;
        } else {
          escape(c);
        }
      } else if (c < 0x800) {
        buffer[length++] = (byte) (0xc0 | c >> 6);
        buffer[length++] = (byte) (0x80 | (c & 0x3f));
      } else if (!Character.isSurrogate(c)) {
        wide(c);
      } else if (i + 1 < chars && Character.isSurrogatePair(c, text.charAt(i + 1))) {
        int point = Character.toCodePoint(c, text.charAt(++i));
        buffer[length++] = (byte) (0xf0 | point >> 18);
        buffer[length++] = (byte) (0x80 | (point >> 12 & 0x3f));
        buffer[length++] = (byte) (0x80 | (point >> 6 & 0x3f));
        buffer[length++] = (byte) (0x80 | (point & 0x3f));
      } else {
        escape(REPLACEMENT);
      }
    }
    put('"');
    return valueEnds();
  }

  /** Copies characters up to the first one that needs an escape; returns their number. */
  private int plain(String text, int chars) {
    byte[] target = buffer;
    int at = length;
    int i = 0;
    for (; i < chars; i++) {
      char c = text.charAt(i);
      if (c >= 0x80 || ESCAPES[c] != 0) {
        break;
      }
      target[at++] = (byte) c;
    }
    length = at;
    return i;
  }

  private void wide(char c) {
    if (c == LINE_SEPARATOR || c == PARAGRAPH_SEPARATOR) {
      escape(c);
    } else {
      buffer[length++] = (byte) (0xe0 | c >> 12);
      buffer[length++] = (byte) (0x80 | (c >> 6 & 0x3f));
      buffer[length++] = (byte) (0x80 | (c & 0x3f));
    }
  }

  public JsonWriter number(long number) {
    comma();
    ensureCapacity(20);
    if (number == Long.MIN_VALUE) {
      return ascii(Long.toString(number));
    }
    if (number < 0) {
      buffer[length++] = '-';
    }
    long magnitude = Math.abs(number);
    length = Decimals.put(magnitude, Decimals.digitCount(magnitude), buffer, length);
    return valueEnds();
  }

  public JsonWriter number(double number) {
    if (number == (long) number && Math.abs(number) < 1L << 53 && (number != 0 || 1 / number > 0)) {
      return number((long) number);
    }
    if (!Double.isFinite(number)) {
      return nullValue();
    }
    comma();
    ensureCapacity(Decimals.BYTES_MAX);
    length = decimals.write(number, buffer, length);
    return valueEnds();
  }

  public JsonWriter number(float number) {
    if (!Float.isFinite(number)) {
      return nullValue();
    }
    comma();
    ensureCapacity(Decimals.BYTES_MAX);
    length = decimals.write(number, buffer, length);
    return valueEnds();
  }

  public JsonWriter bool(boolean value) {
    comma();
    byte[] word = value ? TRUE : FALSE;
    append(word, 0, word.length);
    return valueEnds();
  }

  public JsonWriter nullValue() {
    comma();
    append(NULL, 0, NULL.length);
    return valueEnds();
  }

  public JsonWriter value(Value value) {
    return value(value, false);
  }

  private JsonWriter value(Value value, boolean isJson) {
    if (!isJson && (value instanceof Value.Float64 || value instanceof Value.Float32)) {
      floatBegins();
    }
    switch (value.type()) {
      case NULL -> nullValue();
      case BOOL -> bool(((Value.Bool) value).value());
      case INT -> number(((Value.Int) value).value());
      case FLOAT64 -> number(((Value.Float64) value).value());
      case FLOAT32 -> number(((Value.Float32) value).value());
      case TEXT -> string(((Value.Text) value).value());
      case LIST -> {
        List<Value> items = ((Value.Items) value).values();
        beginArray();
        items.forEach(item -> value(item, isJson));
        endArray();
      }
      case MAP -> {
        Map<String, Value> fields = ((Value.Fields) value).values();
        beginObject();
        fields.forEach((name, item) -> name(name).value(item, true));
        endObject();
      }
    }
    return this;
  }

  /**
   * Writes value CBOR without creating a {@link Value}, except for objects, whose keys have another
   * order in JSON.
   */
  public JsonWriter writeCbor(FieldKind kind, byte[] cbor, int offset, int count) {
    int head = cbor[offset] & 0xff;
    if (head < 24) {
      return number((long) head);
    }
    if (head >>> 5 == 3) {
      int prefix = (head & 31) < 24 ? 1 : 2;
      boolean isWhole =
          prefix == 1
              ? count == 1 + (head & 31)
              : head == SHORT_TEXT && count > 1 && count == 2 + (cbor[offset + 1] & 0xff);
      if (isWhole) {
        comma();
        put('"');
        utf8(cbor, offset + prefix, count - prefix);
        put('"');
        return valueEnds();
      }
    }
    if (kind == FieldKind.JSON) {
      return value(ValueCbor.decode(kind, cbor, offset, count), true);
    }
    var in = new CborReader(cbor, offset, count);
    item(in, kind, 0);
    ValueCbor.requireEnd(in);
    return this;
  }

  private void floatBegins() {
    if (floats != null) {
      floats.set(length() + (isCommaDue ? 1 : 0));
    }
  }

  private void item(CborReader in, FieldKind kind, int depth) {
    ValueCbor.requireDepth(depth);
    switch (in.peek()) {
      case NULL -> {
        in.nullValue();
        nullValue();
      }
      case BOOL -> bool(in.bool());
      case INTEGER -> number(in.integer());
      case FLOAT -> {
        double number = in.float64();
        floatBegins();
        if (kind == FieldKind.FLOAT32) {
          number((float) number);
        } else {
          number(number);
        }
      }
      case TEXT -> string(in.text());
      default -> {
        FieldKind element = kind.element();
        beginArray();
        int items = in.arrayHeader();
        for (int i = 0; i < items; i++) {
          item(in, element == null ? FieldKind.JSON : element, depth + 1);
        }
        endArray();
      }
    }
  }

  /** Writes encoded members of an object, without braces and with commas between them. */
  public JsonWriter members(byte[] json) {
    comma();
    append(json, 0, json.length);
    return valueEnds();
  }

  /** Writes an encoded member name with its quotes and colon; its value must follow. */
  public JsonWriter name(byte[] json) {
    comma();
    append(json, 0, json.length);
    isCommaDue = false;
    return this;
  }

  /** Writes an encoded JSON value. */
  public JsonWriter raw(byte[] json, int offset, int count) {
    comma();
    append(json, offset, count);
    return valueEnds();
  }

  /** Returns an empty writer for a value that is added later by {@link #raw(JsonWriter)}. */
  public JsonWriter newPart() {
    return floats == null ? new JsonWriter() : new JsonWriter(new BitSet());
  }

  /** Writes the value that a writer from {@link #newPart} holds. */
  public JsonWriter raw(JsonWriter part) {
    comma();
    if (floats != null && part.floats != null) {
      int start = length();
      part.floats.stream().forEach(at -> floats.set(start + at));
    }
    for (ByteBuffer bytes : part.unsafeParts()) {
      append(bytes.array(), bytes.arrayOffset(), bytes.limit());
    }
    return valueEnds();
  }

  public int length() {
    return fullBytes + length;
  }

  /** Returns the internal array, valid up to {@link #length()} and until the next write. */
  public byte[] unsafeArray() {
    if (!full.isEmpty()) {
      byte[] joined = toBytes();
      full.clear();
      fullBytes = 0;
      buffer = joined;
      length = joined.length;
    }
    return buffer;
  }

  public byte[] toBytes() {
    if (full.isEmpty()) {
      return Arrays.copyOf(buffer, length);
    }
    ByteBuffer joined = ByteBuffer.allocate(length());
    unsafeParts().forEach(joined::put);
    return joined.array();
  }

  /** Returns the output in parts that are valid until the next write. */
  public List<ByteBuffer> unsafeParts() {
    var parts = new ArrayList<ByteBuffer>(full.size() + 1);
    full.forEach(part -> parts.add(part.duplicate()));
    parts.add(ByteBuffer.wrap(buffer, 0, length));
    return parts;
  }

  /**
   * Clears the output. The writer retains at most one part of its memory, because it can be idle
   * for hours.
   */
  public void reset() {
    if (buffer.length > PART_BYTES) {
      buffer = new byte[FIRST_BYTES];
    }
    if (floats != null) {
      floats.clear();
    }
    full.clear();
    fullBytes = 0;
    length = 0;
    isCommaDue = false;
  }

  private void utf8(byte[] text, int from, int count) {
    int start = from;
    int end = from + count;
    for (int i = from; i < end; ) {
      int b = text[i];
      int width = b >= 0 ? 1 : Utf8.sequenceBytes(text, i, end);
      if (b >= 0 ? ESCAPES[b] == 0 : width > 0 && !isSeparator(text, i, width)) {
        i += width;
        continue;
      }
      append(text, start, i - start);
      ensureCapacity(6);
      if (b >= 0) {
        escape((char) b);
      } else {
        escape(width == 0 ? REPLACEMENT : (char) (0x2000 | (text[i + 2] & 0x3f)));
      }
      i += Math.max(width, 1);
      start = i;
    }
    append(text, start, end - start);
  }

  /** Returns whether a sequence is U+2028 or U+2029: {@code e2 80 a8} or {@code e2 80 a9}. */
  private static boolean isSeparator(byte[] text, int at, int width) {
    return width == 3
        && text[at] == (byte) 0xe2
        && text[at + 1] == (byte) 0x80
        && (text[at + 2] & 0xfe) == 0xa8;
  }

  /** Writes an escaped character. The buffer must have room for six bytes. */
  private void escape(char c) {
    byte letter = c < 0x80 ? ESCAPES[c] : (byte) 'u';
    buffer[length++] = '\\';
    buffer[length++] = letter;
    if (letter == 'u') {
      for (int shift = 12; shift >= 0; shift -= 4) {
        buffer[length++] = HEX[c >> shift & 15];
      }
    }
  }

  private JsonWriter open(char bracket) {
    comma();
    put(bracket);
    isCommaDue = false;
    return this;
  }

  private JsonWriter close(char bracket) {
    put(bracket);
    return valueEnds();
  }

  private JsonWriter ascii(String text) {
    int chars = text.length();
    ensureCapacity(chars);
    for (int i = 0; i < chars; i++) {
      buffer[length++] = (byte) text.charAt(i);
    }
    return valueEnds();
  }

  private void comma() {
    if (isCommaDue) {
      put(',');
    }
  }

  private JsonWriter valueEnds() {
    isCommaDue = true;
    return this;
  }

  private void put(char c) {
    ensureCapacity(1);
    buffer[length++] = (byte) c;
  }

  private void append(byte[] bytes, int from, int count) {
    int first = Math.min(count, buffer.length - length);
    if (first < count && length < PART_BYTES / 2) {
      ensureCapacity(count);
      first = count;
    }
    System.arraycopy(bytes, from, buffer, length, first);
    length += first;
    if (first < count) { // the rest of a long value goes into the next part
      ensureCapacity(count - first);
      System.arraycopy(bytes, from + first, buffer, length, count - first);
      length += count - first;
    }
  }

  private void ensureCapacity(int more) {
    if (buffer.length - length < more) {
      grow(more);
    }
  }

  private void grow(int more) {
    if (length < PART_BYTES / 2) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more));
      return;
    }
    full.add(ByteBuffer.wrap(buffer, 0, length));
    fullBytes = Math.addExact(fullBytes, length);
    buffer = new byte[Math.max(PART_BYTES, more)];
    length = 0;
  }
}
