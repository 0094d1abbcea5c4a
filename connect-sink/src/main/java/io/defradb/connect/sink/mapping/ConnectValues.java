package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.FieldKind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Converts Kafka Connect values to the JSON that a DefraDB document field of a given type accepts.
 * Logical time types of Connect and Debezium become DateTime texts, bytes hexadecimal texts, and
 * Decimals numbers, or plain text in a String field.
 */
final class ConnectValues {
  private static final JsonNodeFactory JSON = new JsonNodeFactory(true);

  /**
   * The maximum number of digits, as in PostgreSQL's numeric. A few bytes such as 1e999999999 would
   * otherwise exhaust the memory.
   */
  private static final int PLACES_MAX = 131_072;

  private ConnectValues() {}

  /**
   * Converts a value.
   *
   * @param schema {@code null} for schemaless records
   * @param kind type of the field
   */
  static JsonNode toJson(@Nullable Schema schema, @Nullable Object given, FieldKind kind) {
    Object value = unwrapped(schema, given);
    if (value == null) {
      return JSON.nullNode();
    }
    FieldKind element = kind.element();
    if (element != null && value instanceof List<?> list) {
      if (!kind.hasNillableElements() && list.stream().anyMatch(Objects::isNull)) {
        throw new UnmappableRecordException( // the node would store 0 or an empty text
            "a list contains null, which its field does not allow", Map.of("Kind", kind.sdl()));
      }
      Schema items = schema == null ? null : schema.valueSchema();
      ArrayNode array = JSON.arrayNode(list.size());
      list.forEach(item -> array.add(toJson(items, item, element)));
      return array;
    }
    JsonNode temporal = TemporalValues.toJson(schema, value, kind);
    if (temporal != null) {
      return ofTextKind(temporal, kind);
    }
    return switch (kind) {
      case STRING -> text(schema, value);
      case BOOLEAN -> NumberValues.bool(value);
      case INT -> NumberValues.integer(value);
      case FLOAT64, FLOAT32 -> NumberValues.real(value, kind);
      case DATE_TIME -> JSON.textNode(DateTimeTexts.of(value));
      case JSON -> NumberValues.exact(json(schema, value));
      default -> ofTextKind(plain(schema, value), kind);
    };
  }

  /**
   * Checks a value that was parsed from a text.
   *
   * @param kind type of the field, which must accept this form
   */
  private static JsonNode ofTextKind(JsonNode json, FieldKind kind) {
    boolean isTaken =
        switch (kind) {
          case JSON, STRING -> true;
          case INT -> json.isIntegralNumber();
          case DATE_TIME, BLOB, ID -> json.isTextual();
          default -> false;
        };
    if (!isTaken) {
      throw new UnmappableRecordException("a value does not have the type of its field");
    }
    return kind == FieldKind.DATE_TIME ? JSON.textNode(DateTimeTexts.of(json.asText())) : json;
  }

  /** Decodes Debezium numbers that contain their scale (Debezium, VariableScaleDecimal). */
  private static @Nullable Object unwrapped(@Nullable Schema schema, @Nullable Object value) {
    if (schema != null
        && "io.debezium.data.VariableScaleDecimal".equals(schema.name())
        && value instanceof Struct struct) {
      return new BigDecimal(new BigInteger(struct.getBytes("value")), struct.getInt32("scale"));
    }
    return value;
  }

  private static JsonNode text(@Nullable Schema schema, Object value) {
    if (value instanceof BigDecimal decimal) {
      return JSON.textNode(digits(decimal));
    }
    JsonNode plain = plain(schema, value);
    return JSON.textNode(plain.isValueNode() ? plain.asText() : plain.toString());
  }

  private static String digits(BigDecimal decimal) {
    if (Math.abs((long) decimal.scale()) > PLACES_MAX) {
      throw new UnmappableRecordException(
          "a number has too many digits for a string", Map.of("Value", decimal, "Max", PLACES_MAX));
    }
    return decimal.toPlainString();
  }

  /**
   * Converts a value for a JSON field. A text that contains an object or an array is parsed; any
   * other stays a text.
   */
  private static JsonNode json(@Nullable Schema schema, Object value) {
    boolean isJson = schema != null && "io.debezium.data.Json".equals(schema.name());
    if (value instanceof CharSequence text && (isJson || JsonTexts.isStructured(text))) {
      JsonNode parsed = JsonTexts.parse(text.toString());
      return parsed == null ? JSON.textNode(text.toString()) : parsed;
    }
    return plain(schema, value);
  }

  /**
   * Converts a value without a field's type, as inside JSON fields and for keys of other systems.
   */
  static JsonNode plain(@Nullable Schema schema, @Nullable Object given) {
    Object value = unwrapped(schema, given);
    if (value == null) {
      return JSON.nullNode();
    }
    if (value instanceof CharSequence || value instanceof Character) {
      return JSON.textNode(value.toString());
    }
    if (value instanceof Boolean bool) {
      return JSON.booleanNode(bool);
    }
    if (value instanceof BigDecimal decimal) {
      return JSON.numberNode(decimal);
    }
    if (value instanceof Double number) {
      return JSON.numberNode(number.doubleValue());
    }
    if (value instanceof Float number) {
      return JSON.numberNode(number.floatValue());
    }
    if (value instanceof BigInteger number) {
      return JSON.numberNode(number);
    }
    if (value instanceof Number number) {
      return JSON.numberNode(number.longValue());
    }
    if (value instanceof byte[] bytes) {
      return JSON.textNode(HexFormat.of().formatHex(bytes));
    }
    if (value instanceof ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.duplicate().get(bytes);
      return JSON.textNode(HexFormat.of().formatHex(bytes));
    }
    if (value instanceof Date date) {
      return JSON.textNode(TemporalValues.dateTime(date.toInstant()));
    }
    if (value instanceof List<?> list) {
      return array(schema, list);
    }
    if (value instanceof Struct struct) {
      return object(struct);
    }
    if (value instanceof Map<?, ?> map) {
      return object(schema, map);
    }
    throw new UnmappableRecordException(
        "a value has a type that no field can hold", Map.of("Type", value.getClass().getName()));
  }

  /**
   * Converts a value inside JSON. Times become texts there, because no field type explains their
   * numbers.
   */
  private static JsonNode nested(@Nullable Schema schema, @Nullable Object value) {
    JsonNode temporal = value == null ? null : TemporalValues.toJson(schema, value, FieldKind.JSON);
    return temporal == null ? plain(schema, value) : temporal;
  }

  private static ArrayNode array(@Nullable Schema schema, List<?> list) {
    Schema element = schema == null ? null : schema.valueSchema();
    ArrayNode array = JSON.arrayNode(list.size());
    list.forEach(item -> array.add(nested(element, item)));
    return array;
  }

  private static ObjectNode object(Struct struct) {
    ObjectNode object = JSON.objectNode();
    for (Field field : struct.schema().fields()) {
      object.set(field.name(), nested(field.schema(), RecordFields.value(struct, field)));
    }
    return object;
  }

  /** Returns a map's key as the name of a JSON property. */
  private static String name(@Nullable Object key) {
    boolean isLostByToString =
        key instanceof byte[] || key instanceof ByteBuffer || key instanceof Date;
    return isLostByToString ? plain(null, key).asText() : String.valueOf(key);
  }

  private static ObjectNode object(@Nullable Schema schema, Map<?, ?> map) {
    Schema element = schema == null ? null : schema.valueSchema();
    ObjectNode object = JSON.objectNode();
    map.forEach((key, item) -> object.set(name(key), nested(element, item)));
    return object;
  }
}
