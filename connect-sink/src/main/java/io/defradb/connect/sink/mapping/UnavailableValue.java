package io.defradb.connect.sink.mapping;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Debezium's placeholder for an unchanged column value that is missing from an update
 * event, so that the Kafka sink does not store the placeholder as data. PostgreSQL omits large
 * values in this way (Debezium, "Toasted values"). The placeholder is a text, its bytes in any
 * binary handling mode, or a list of either.
 */
final class UnavailableValue {
  private static final String TEXT = "__debezium_unavailable_value";
  private static final byte[] BYTES = TEXT.getBytes(StandardCharsets.UTF_8);
  private static final List<String> TEXTS =
      List.of(TEXT, Base64.getEncoder().encodeToString(BYTES), HexFormat.of().formatHex(BYTES));

  private UnavailableValue() {}

  static boolean isOne(@Nullable Object value) {
    if (value instanceof CharSequence text) {
      return TEXTS.contains(text.toString());
    }
    if (value instanceof byte[] bytes) {
      return isOne(ByteBuffer.wrap(bytes));
    }
    if (value instanceof ByteBuffer buffer) {
      return buffer.equals(ByteBuffer.wrap(BYTES));
    }
    return value instanceof List<?> list
        && (list.size() == 1 && isOne(list.get(0)) || areItsBytes(list));
  }

  /** Returns whether a list of numbers contains the bytes of the placeholder. */
  private static boolean areItsBytes(List<?> list) {
    return list.size() == BYTES.length
        && IntStream.range(0, BYTES.length)
            .allMatch(
                at -> list.get(at) instanceof Number number && number.longValue() == BYTES[at]);
  }
}
