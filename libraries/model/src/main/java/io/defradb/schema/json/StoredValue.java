package io.defradb.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.Value;
import java.util.ArrayList;
import java.util.TreeMap;

/**
 * Serializes and parses the default value of a schema field for storage in the database's catalog,
 * as a JSON pair {@code [type, value]} that preserves its type. Floats are stored as bits, so that
 * infinities and negative zero survive.
 */
final class StoredValue {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private StoredValue() {}

  static JsonNode write(Value value) {
    ArrayNode pair = JSON.arrayNode().add(value.type().name());
    return switch (value) {
      case Value.Null _ -> pair;
      case Value.Bool(boolean flag) -> pair.add(flag);
      case Value.Int(long whole) -> pair.add(whole);
      case Value.Float64(double real) -> pair.add(Double.doubleToRawLongBits(real));
      case Value.Float32(float real) -> pair.add(Float.floatToRawIntBits(real));
      case Value.Text(String text) -> pair.add(text);
      case Value.Items(var items) ->
          pair.add(JSON.arrayNode().addAll(items.stream().map(StoredValue::write).toList()));
      case Value.Fields(var fields) -> {
        ObjectNode object = pair.addObject();
        fields.forEach((key, item) -> object.set(key, write(item)));
        yield pair;
      }
    };
  }

  /** Parses the output of {@link #write}; throws CORRUPT for anything else. */
  static Value read(JsonNode pair) {
    JsonNode value = pair.path(1);
    return switch (type(pair.path(0).asText())) {
      case NULL -> Value.NULL;
      case BOOL -> Value.Bool.of(value.asBoolean());
      case INT -> new Value.Int(value.asLong());
      case FLOAT64 -> new Value.Float64(Double.longBitsToDouble(value.asLong()));
      case FLOAT32 -> new Value.Float32(Float.intBitsToFloat(value.asInt()));
      case TEXT -> new Value.Text(value.asText());
      case LIST -> {
        var items = new ArrayList<Value>();
        value.forEach(item -> items.add(read(item)));
        yield new Value.Items(items);
      }
      case MAP -> {
        var fields = new TreeMap<String, Value>();
        value.properties().forEach(entry -> fields.put(entry.getKey(), read(entry.getValue())));
        yield new Value.Fields(fields);
      }
    };
  }

  private static Value.Type type(String name) {
    try {
      return Value.Type.valueOf(name);
    } catch (IllegalArgumentException e) {
      throw CollectionVersionCodec.damaged();
    }
  }
}
