package io.defradb.embedded;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.PlainJson;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts documents and GraphQL variables between plain Java objects (maps, lists, strings,
 * numbers) and JSON, for the embedded database's API.
 */
final class JavaValues {
  private static final ObjectMapper MAPPER =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
              .build());

  private JavaValues() {}

  /** Parses JSON that this program has written. */
  static JsonNode parse(byte[] json) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Returns a map with only the types that a JSON parser returns.
   *
   * @throws DefraException INVALID_VALUE
   */
  static Map<String, @Nullable Object> normalize(Map<String, ? extends @Nullable Object> values) {
    return values.isEmpty() ? Map.of() : PlainJson.object(parse(toJson(values)));
  }

  /**
   * Writes a map as an object.
   *
   * @throws DefraException INVALID_VALUE for a value without a JSON form
   */
  static byte[] toJson(Map<String, ? extends @Nullable Object> values) {
    var json = new JsonWriter();
    write(values, json);
    return json.toBytes();
  }

  private static void write(@Nullable Object value, JsonWriter json) {
    if (value == null) {
      json.nullValue();
    } else if (value instanceof Map<?, ?> map) {
      json.beginObject();
      map.forEach((name, member) -> write(member, json.name(String.valueOf(name))));
      json.endObject();
    } else if (value instanceof Iterable<?> items) {
      json.beginArray();
      items.forEach(item -> write(item, json));
      json.endArray();
    } else if (value instanceof Boolean flag) {
      json.bool(flag);
    } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
      byte[] text = digits(number).getBytes(StandardCharsets.US_ASCII);
      json.raw(text, 0, text.length);
    } else if (value instanceof byte[] bytes) {
      json.string(HexFormat.of().formatHex(bytes));
    } else if (value instanceof CharSequence || value instanceof Instant) {
      json.string(value.toString());
    } else {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the value has no JSON form",
          "Type",
          value.getClass().getName(),
          "Value",
          value);
    }
  }

  /**
   * Returns a number without an exponent, because {@link io.defradb.document.DocumentJson} can
   * round one with an exponent wrongly.
   */
  private static String digits(Number number) {
    String text = number.toString();
    if (text.indexOf('E') < 0) {
      return text;
    }
    if (number.doubleValue() == 0) { // its digits could exhaust the memory
      return "0.0";
    }
    var decimal = new BigDecimal(text);
    return decimal.setScale(Math.max(decimal.scale(), 1)).toPlainString();
  }

  /** Reads a document. Numbers have the type of their field, however they are written. */
  static Map<String, @Nullable Object> document(byte[] json, CollectionVersion collection) {
    return document(parse(json), collection);
  }

  static Map<String, @Nullable Object> document(JsonNode object, CollectionVersion collection) {
    Map<String, @Nullable Object> values = PlainJson.object(object);
    for (CollectionField field : collection.fields()) {
      if (isFloat(field)) {
        values.computeIfPresent(field.name(), (name, value) -> toDouble(value));
      }
    }
    return values;
  }

  private static boolean isFloat(CollectionField field) {
    if (!(field.kind() instanceof SchemaFieldKind.Scalar scalar)) {
      return false;
    }
    FieldKind element = scalar.kind().element();
    FieldKind kind = element == null ? scalar.kind() : element;
    return kind == FieldKind.FLOAT64 || kind == FieldKind.FLOAT32;
  }

  private static @Nullable Object toDouble(@Nullable Object value) {
    if (value instanceof List<?> items) {
      return items.stream().map(JavaValues::toDouble).toList();
    }
    return value instanceof Number number ? (Object) number.doubleValue() : value;
  }
}
