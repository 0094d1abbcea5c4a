package io.defradb.db.order;

import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DateTimes;
import io.defradb.document.DecimalStrings;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the entries of an order, so that they compare as unsigned bytes like their values.
 *
 * <pre>
 * component* | UUID of the DocID 16 | 00, or 01 for a removal
 * component: 00 for null, or 01 and the value
 * </pre>
 *
 * A removal cancels the same entry in older runs. The UUID also follows a byte 01, like a value.
 */
final class Entries {
  static final byte[] EMPTY = {};
  static final byte[] SET = {1};

  /** Replaces all components of a document with a value of another kind than its field. */
  static final byte[] UNSORTABLE = {2};

  private static final int TEXT_BYTES_MAX = 128;
  private static final byte LAST = (byte) 0xff;
  private static final int OVERHEAD_BYTES = 28;

  private Entries() {}

  /** Encodes a {@linkplain ValueRange#isSortable sortable} value. */
  static byte[] component(FieldKind kind, Value value) {
    return switch (value) {
      case Value.Null _ -> new byte[1];
      case Value.Bool(boolean flag) -> integer(flag ? 1 : 0);
      case Value.Int(long number) ->
          kind == FieldKind.INT ? integer(number) : real((double) number);
      case Value.Float64(double number) -> real(number);
      case Value.Float32(float number) -> real(number);
      case Value.Text(String text) ->
          switch (kind) {
            case DATE_TIME -> time(DateTimes.instant(text));
            case DECIMAL -> text(DecimalStrings.sortKey(text));
            default -> text(text);
          };
      case Value.Items _, Value.Fields _ ->
          throw new IllegalArgumentException("not sortable: " + value.type());
    };
  }

  private static byte[] integer(long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(SET).putLong(number ^ Long.MIN_VALUE).array();
  }

  private static byte[] real(double number) {
    long bits = Double.doubleToLongBits(number + 0.0); // -0.0 equals 0.0
    return integer(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
  }

  private static byte[] time(Instant time) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(integer(time.getEpochSecond()))
        .putInt(time.getNano())
        .array();
  }

  /** Adds 1 to each byte of UTF-8, so that 00 can end a whole string, and ff a truncated string. */
  private static byte[] text(String text) {
    byte[] utf8 =
        text.substring(0, Math.min(text.length(), TEXT_BYTES_MAX + 1))
            .getBytes(StandardCharsets.UTF_8);
    int length = Math.min(utf8.length, TEXT_BYTES_MAX);
    byte[] component = Arrays.copyOf(SET, length + 2);
    for (int i = 0; i < length; i++) {
      component[i + 1] = (byte) (utf8[i] + 1);
    }
    component[length + 1] = length < utf8.length ? LAST : 0;
    return component;
  }

  /** Returns the end of the component that begins at {@code start}. */
  static int end(FieldKind kind, byte[] entry, int start) {
    int at = start + 1;
    if (entry[start] == 0) {
      return at;
    }
    return switch (kind) {
      case BOOLEAN, INT, FLOAT64, FLOAT32 -> at + Long.BYTES;
      case DATE_TIME -> at + Long.BYTES + Integer.BYTES;
      default -> {
        while (entry[at] != 0 && entry[at] != LAST) {
          at++;
        }
        yield at + 1;
      }
    };
  }

  /** Decodes a component. Returns {@code null} if different values can have this component. */
  static @Nullable Value value(FieldKind kind, byte[] entry, int start) {
    if (entry[start] == 0) {
      return Value.NULL;
    }
    int end = end(kind, entry, start);
    return switch (kind) {
      case BOOLEAN -> Value.Bool.of(entry[end - 1] != 0);
      case INT -> new Value.Int(ByteBuffer.wrap(entry).getLong(start + 1) ^ Long.MIN_VALUE);
      case ID, STRING -> {
        byte[] utf8 = Arrays.copyOfRange(entry, start + 1, end - 1);
        for (int i = 0; i < utf8.length; i++) {
          utf8[i]--;
        }
        yield isTruncated(entry, start, end)
            ? null
            : new Value.Text(new String(utf8, StandardCharsets.UTF_8));
      }
      default -> null;
    };
  }

  /** Returns whether a component is the start of a long string, which other strings can share. */
  static boolean isTruncated(byte[] entry, int start, int end) {
    return end - start > TEXT_BYTES_MAX && entry[end - 1] == LAST;
  }

  /** Returns an entry, given any key that ends with the document's UUID. */
  static byte[] of(byte[] components, byte[] documentKey, boolean isRemoval) {
    return ByteBuffer.allocate(components.length + DocumentKey.UUID_BYTES + 2)
        .put(components)
        .put(SET)
        .put(documentKey, documentKey.length - DocumentKey.UUID_BYTES, DocumentKey.UUID_BYTES)
        .put((byte) (isRemoval ? 1 : 0))
        .array();
  }

  static boolean isRemoval(byte[] entry) {
    return entry[entry.length - 1] != 0;
  }

  static boolean isUnsortable(byte[] entry) {
    return entry[0] == UNSORTABLE[0] && !isRemoval(entry);
  }

  static byte[] uuid(byte[] entry) {
    return Arrays.copyOfRange(entry, entry.length - 1 - DocumentKey.UUID_BYTES, entry.length - 1);
  }

  /** Compares two entries. An entry and its removal are equal. */
  static int compare(byte[] a, byte[] b) {
    return Arrays.compareUnsigned(a, 0, a.length - 1, b, 0, b.length - 1);
  }

  /** Sorts entries and drops duplicates. An entry replaces its removal. */
  static void sort(List<byte[]> entries) {
    entries.sort(Arrays::compareUnsigned);
    int kept = 0;
    for (int i = 0; i < entries.size(); i++) {
      if (kept == 0 || compare(entries.get(kept - 1), entries.get(i)) != 0) {
        entries.set(kept++, entries.get(i));
      }
    }
    entries.subList(kept, entries.size()).clear();
  }

  static boolean startsWith(byte[] entry, byte[] prefix) {
    return entry.length >= prefix.length
        && Arrays.equals(entry, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Returns a bound after all entries that begin with some whole components. */
  static byte[] after(byte[] components) {
    return concat(components, new byte[] {LAST});
  }

  static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /** Returns the approximate memory of an entry in a list. */
  static int heapBytes(byte[] entry) {
    return OVERHEAD_BYTES + entry.length;
  }
}
