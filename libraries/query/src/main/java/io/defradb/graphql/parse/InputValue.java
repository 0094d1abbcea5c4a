package io.defradb.graphql.parse;

import io.defradb.document.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The value of a GraphQL argument or variable after coercion to its declared type: a scalar, a list
 * or an input object.
 */
public sealed interface InputValue {
  /** A scalar, a JSON value or null. An enum value is represented by its name. */
  record ScalarValue(Value value) implements InputValue {
    public static final InputValue NULL = new ScalarValue(Value.NULL);
  }

  record ListValue(List<InputValue> items) implements InputValue {}

  /** An input object. It has only the members that were given, in the order written. */
  record ObjectValue(Map<String, InputValue> values) implements InputValue {}

  default boolean isNull() {
    return this instanceof ScalarValue(Value.Null _);
  }

  /** Converts this to a field value. An input object becomes a JSON object. */
  default Value value() {
    return switch (this) {
      case ScalarValue(Value value) -> value;
      case ListValue(var items) -> {
        List<Value> values = new ArrayList<>(items.size());
        items.forEach(it -> values.add(it.value()));
        yield new Value.Items(values);
      }
      case ObjectValue(var members) -> {
        var values = new TreeMap<String, Value>();
        members.forEach((name, it) -> values.put(name, it.value()));
        yield new Value.Fields(values);
      }
    };
  }

  /** Returns the members of an input or JSON object; empty for any other value. */
  default Map<String, InputValue> members() {
    return switch (this) {
      case ObjectValue(var members) -> members;
      case ScalarValue(Value.Fields(var fields)) -> {
        var members = new LinkedHashMap<String, InputValue>();
        fields.forEach((name, value) -> members.put(name, new ScalarValue(value)));
        yield members;
      }
      case ScalarValue _, ListValue _ -> Map.of();
    };
  }

  /**
   * Returns the elements of a list or JSON array; any other value counts as a list with one
   * element, null as an empty one.
   */
  default List<InputValue> items() {
    return switch (this) {
      case ListValue(var items) -> items;
      case ScalarValue(Value.Items(var items)) ->
          items.stream().<InputValue>map(ScalarValue::new).toList();
      case ScalarValue _, ObjectValue _ -> isNull() ? List.of() : List.of(this);
    };
  }

  default boolean isObject() {
    return this instanceof ObjectValue || this instanceof ScalarValue(Value.Fields _);
  }

  /** Returns the text of a scalar or enum value; empty for any other value. */
  default String text() {
    return this instanceof ScalarValue(Value.Text(String text)) ? text : "";
  }
}
