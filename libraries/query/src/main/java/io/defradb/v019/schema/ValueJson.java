package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.Value;
import java.util.ArrayList;
import java.util.TreeMap;

/**
 * Converts the default value of a collection's field to and from the JSON used in collection
 * descriptions.
 */
final class ValueJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private ValueJson() {}

  static JsonNode write(Value value) {
    return switch (value) {
      case Value.Null _ -> JSON.nullNode();
      case Value.Bool(boolean flag) -> JSON.booleanNode(flag);
      case Value.Int(long whole) -> integer(whole);
      case Value.Float64(double real) -> JSON.numberNode(real);
      case Value.Float32(float real) -> JSON.numberNode(real);
      case Value.Text(String text) -> JSON.textNode(text);
      case Value.Items(var items) ->
          JSON.arrayNode().addAll(items.stream().map(ValueJson::write).toList());
      case Value.Fields(var fields) -> {
        ObjectNode object = JSON.objectNode();
        fields.forEach((key, item) -> object.set(key, write(item)));
        yield object;
      }
    };
  }

  /** Returns the same node type as a parser, so that a test operation of a patch finds it equal. */
  private static JsonNode integer(long value) {
    return value == (int) value ? JSON.numberNode((int) value) : JSON.numberNode(value);
  }

  /**
   * Parses a default value. Numbers become floats, except integers that a float may not hold
   * exactly.
   */
  static Value read(JsonNode tree) {
    return switch (tree.getNodeType()) {
      case BOOLEAN -> Value.Bool.of(tree.booleanValue());
      case NUMBER ->
          tree.isLong() && Math.abs(tree.doubleValue()) >= 0x1p53
              ? new Value.Int(tree.longValue())
              : new Value.Float64(tree.doubleValue());
      case STRING -> new Value.Text(tree.textValue());
      case ARRAY -> {
        var items = new ArrayList<Value>(tree.size());
        tree.forEach(item -> items.add(read(item)));
        yield new Value.Items(items);
      }
      case OBJECT -> {
        var fields = new TreeMap<String, Value>();
        tree.properties().forEach(entry -> fields.put(entry.getKey(), read(entry.getValue())));
        yield new Value.Fields(fields);
      }
      default -> Value.NULL;
    };
  }
}
