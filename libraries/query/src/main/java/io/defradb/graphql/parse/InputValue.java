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
    return this instanceof ScalarValue scalarValue && scalarValue.value().isNull();
  }

  /** Converts this to a field value. An input object becomes a JSON object. */
  default Value value() {
    if (this instanceof ListValue listValue) {
      List<Value> values = new ArrayList<>(listValue.items().size());
      listValue.items().forEach(it -> values.add(it.value()));
      return new Value.Items(values);
    }
    if (this instanceof ObjectValue objectValue) {
      var values = new TreeMap<String, Value>();
      objectValue.values().forEach((name, it) -> values.put(name, it.value()));
      return new Value.Fields(values);
    }
    return ((ScalarValue) this).value();
  }

  /** Returns the members of an input or JSON object; empty for any other value. */
  default Map<String, InputValue> members() {
    if (this instanceof ObjectValue objectValue) {
      return objectValue.values();
    }
    if (this instanceof ScalarValue scalarValue
        && scalarValue.value() instanceof Value.Fields fields) {
      var members = new LinkedHashMap<String, InputValue>();
      fields.values().forEach((name, value) -> members.put(name, new ScalarValue(value)));
      return members;
    }
    return Map.of();
  }

  /**
   * Returns the elements of a list or JSON array; any other value counts as a list with one
   * element, null as an empty one.
   */
  default List<InputValue> items() {
    if (this instanceof ListValue listValue) {
      return listValue.items();
    }
    if (this instanceof ScalarValue scalarValue
        && scalarValue.value() instanceof Value.Items items) {
      return items.values().stream().<InputValue>map(ScalarValue::new).toList();
    }
    return isNull() ? List.of() : List.of(this);
  }

  default boolean isObject() {
    return this instanceof ObjectValue
        || (this instanceof ScalarValue scalarValue && scalarValue.value() instanceof Value.Fields);
  }

  /** Returns the text of a scalar or enum value; empty for any other value. */
  default String text() {
    return this instanceof ScalarValue scalarValue && scalarValue.value() instanceof Value.Text text
        ? text.value()
        : "";
  }
}
