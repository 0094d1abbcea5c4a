package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON that the Kafka sink receives as strings: records from a string converter, documents
 * inside MongoDB's change events, and Debezium's JSON type. Values in MongoDB's extended JSON v2
 * ({@code {"$oid":…}}, {@code {"$date":…}}, {@code {"$numberLong":…}} …) become plain values.
 */
final class JsonTexts {
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .setNodeFactory(new JsonNodeFactory(true));

  private JsonTexts() {}

  /** Returns whether a text may be a JSON object or array. */
  static boolean isStructured(@Nullable Object value) {
    if (!(value instanceof CharSequence text)) {
      return false;
    }
    String stripped = text.toString().strip();
    return stripped.startsWith("{") || stripped.startsWith("[");
  }

  /** Parses a text; {@code null} if it is not JSON. */
  static @Nullable JsonNode parse(String text) {
    try {
      JsonNode node = MAPPER.readTree(text);
      return node.isMissingNode() ? null : node;
    } catch (StreamConstraintsException e) { // it may be JSON, which must not become a text
      throw new UnmappableRecordException(
          "a JSON string exceeds the parser's limits", Map.of("Reason", e.getOriginalMessage()), e);
    } catch (JsonProcessingException e) {
      return null;
    }
  }

  /**
   * Converts a text to Connect's schemaless values: maps, lists, strings, numbers. A text that is
   * not JSON stays unchanged.
   */
  static @Nullable Object value(String text) {
    JsonNode node = parse(text);
    return node == null ? text : value(node);
  }

  /**
   * Returns a record's key or value with its extended forms resolved, whether a converter has
   * parsed it or left it as a text. A text that is neither object nor array stays unchanged.
   */
  static @Nullable Object structured(@Nullable Object value) {
    if (value instanceof Map<?, ?>) {
      return hasForms(value) ? resolved(value) : value;
    }
    return value != null && isStructured(value) ? value(value.toString()) : value;
  }

  private static boolean hasForms(@Nullable Object value) {
    if (value == null || value instanceof String || value instanceof Number) {
      return false; // tests for a class are much faster than failing tests for an interface
    }
    if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> member : map.entrySet()) {
        if (String.valueOf(member.getKey()).startsWith("$") || hasForms(member.getValue())) {
          return true;
        }
      }
    }
    return value instanceof List<?> list && list.stream().anyMatch(JsonTexts::hasForms);
  }

  static @Nullable Object value(JsonNode node) {
    if (node.isObject()) {
      return object(node);
    }
    if (node.isArray()) {
      List<Object> items = new ArrayList<>(node.size());
      node.forEach(item -> items.add(value(item)));
      return items;
    }
    if (node.isIntegralNumber() && node.canConvertToLong()) {
      return node.longValue();
    }
    if (node.isNumber()) {
      return node.decimalValue();
    }
    return node.isNull() ? null : node.isBoolean() ? (Object) node.booleanValue() : node.asText();
  }

  /** Resolves extended forms in values that a JSON converter has parsed. */
  private static @Nullable Object resolved(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> fields = new LinkedHashMap<>();
      map.forEach((name, item) -> fields.put(String.valueOf(name), resolved(item)));
      return extended(fields);
    }
    if (value instanceof List<?> list) {
      List<Object> items = new ArrayList<>(list.size());
      list.forEach(item -> items.add(resolved(item)));
      return items;
    }
    return value;
  }

  private static Object object(JsonNode node) {
    Map<String, Object> fields = new LinkedHashMap<>();
    node.properties().forEach(field -> fields.put(field.getKey(), value(field.getValue())));
    return extended(fields);
  }

  /**
   * Returns the value of an extended form. Forms have one member, except the old one for bytes,
   * which also has a subtype.
   */
  private static Object extended(Map<String, Object> fields) {
    boolean isForm = fields.size() == 1 || fields.size() == 2 && fields.containsKey("$type");
    for (Map.Entry<String, Object> field :
        isForm ? fields.entrySet() : Set.<Map.Entry<String, Object>>of()) {
      Object value = field.getValue();
      Object plain = value == null ? null : plainOrRefused(field.getKey(), value);
      if (plain != null) {
        return plain;
      }
    }
    return fields;
  }

  private static @Nullable Object plainOrRefused(String form, Object value) {
    try {
      return plain(form, value);
    } catch (RuntimeException e) {
      throw new UnmappableRecordException(
          "a value in MongoDB's extended JSON cannot be read",
          Map.of("Form", form, "Value", value));
    }
  }

  /** Returns the plain value; {@code null} if the member is not an extended form. */
  private static @Nullable Object plain(String form, Object value) {
    return switch (form) {
      case "$oid", "$symbol", "$code", "$uuid" -> value.toString();
      case "$numberLong", "$numberInt" -> Long.valueOf(value.toString());
      case "$numberDecimal" -> new BigDecimal(value.toString());
      case "$numberDouble" -> Double.valueOf(value.toString());
      case "$date" ->
          value instanceof Number millis
              ? new Date(millis.longValue())
              : Date.from(date(value.toString()));
      case "$timestamp" ->
          value instanceof Map<?, ?> parts && parts.get("t") instanceof Number seconds
              ? Date.from(Instant.ofEpochSecond(seconds.longValue()))
              : null;
      case "$binary" ->
          Base64.getDecoder()
              .decode(
                  value instanceof Map<?, ?> parts
                      ? String.valueOf(parts.get("base64"))
                      : value.toString());
      default -> null;
    };
  }

  private static Instant date(String text) {
    return text.matches("-?[0-9]+")
        ? Instant.ofEpochMilli(Long.parseLong(text))
        : OffsetDateTime.parse(text).toInstant();
  }
}
