package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Debezium's placeholder for an unchanged column value that is missing from an event, so
 * that the Kafka sink does not store the placeholder as data. PostgreSQL omits large values in this
 * way (Debezium, "Toasted values"). Immutable.
 *
 * <p>The form depends on the column: a text; its bytes in any binary handling mode; a list of
 * either; one number or date for each byte; a list of the UUID that is derived from the bytes; or,
 * for hstore, the text as the only key and value of a map or of JSON.
 */
final class UnavailableValue {
  private static final int JSON_PUNCTUATION_MAX = 16;

  private final byte[] bytes;
  private final String text;
  private final List<String> texts;
  private final String uuid;
  private final JsonNode pair;

  UnavailableValue(byte[] placeholder) {
    this.bytes = placeholder.clone();
    this.text = new String(bytes, StandardCharsets.UTF_8);
    this.texts =
        List.of(
            text,
            Base64.getEncoder().encodeToString(bytes),
            Base64.getUrlEncoder().encodeToString(bytes),
            HexFormat.of().formatHex(bytes));
    this.uuid = UUID.nameUUIDFromBytes(bytes).toString();
    this.pair = JsonNodeFactory.instance.objectNode().put(text, text);
  }

  boolean matches(@Nullable Object value) {
    if (value instanceof String given) {
      return texts.contains(given) || isPair(given);
    }
    if (value == null || value instanceof Number) {
      return false;
    }
    if (value instanceof List<?> list) {
      return list.size() == 1 && (isTextOrBytes(list.get(0)) || uuid.equals(list.get(0)))
          || areBytes(list);
    }
    if (value instanceof Map<?, ?> map) {
      return map.size() == 1 && map.equals(Map.of(text, text));
    }
    return isTextOrBytes(value);
  }

  private boolean isTextOrBytes(@Nullable Object value) {
    if (value instanceof CharSequence given) {
      return texts.contains(given.toString());
    }
    return ByteBuffer.wrap(bytes)
        .equals(value instanceof byte[] given ? ByteBuffer.wrap(given) : value);
  }

  private boolean isPair(String json) {
    return json.startsWith("{")
        && json.length() <= 2 * text.length() + JSON_PUNCTUATION_MAX
        && json.contains(text)
        && pair.equals(JsonTexts.parse(json));
  }

  private boolean areBytes(List<?> list) {
    return list.size() == bytes.length
        && IntStream.range(0, bytes.length).allMatch(at -> isByte(list.get(at), bytes[at]));
  }

  /** Returns whether an item is the byte as a number, or as the day of that number. */
  private static boolean isByte(@Nullable Object item, byte expected) {
    if (item instanceof Date day) {
      return day.getTime() == Duration.ofDays(expected).toMillis();
    }
    return item instanceof Number number
        ? number.doubleValue() == expected
        : (LocalDate.ofEpochDay(expected) + "Z").equals(item);
  }
}
