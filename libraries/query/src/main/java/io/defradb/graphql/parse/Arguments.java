package io.defradb.graphql.parse;

import io.defradb.document.Value;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.request.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of one field in a GraphQL request, coerced to their declared types, in the order
 * written.
 */
record Arguments(Map<String, InputValue> values) {

  static Arguments of(Node.Field field, TypeDef.Field type, Literals literals) {
    var values = new LinkedHashMap<String, InputValue>();
    for (Node.Argument argument : field.arguments()) {
      TypeDef.Input input = type.arguments().get(argument.name());
      Literal literal = argument.value();
      if (input != null) {
        requireValues(field, argument, literals);
        values.put(argument.name(), literals.coerce(input.type(), literal));
      }
    }
    return new Arguments(values);
  }

  /** Rejects a variable without a value inside a filter, where it would drop its condition. */
  private static void requireValues(Node.Field field, Node.Argument argument, Literals literals) {
    Literal filter = argument.name().equals("filter") ? argument.value() : null;
    if (AggregateParser.FUNCTIONS.contains(field.name())) { // its arguments are named after lists
      filter =
          argument.value() instanceof Literal.ObjectValue selector
              ? selector.members().stream()
                  .filter(it -> it.name().equals("filter"))
                  .map(Literal.Member::value)
                  .findFirst()
                  .orElse(null)
              : null;
    }
    if (filter instanceof Literal.ObjectValue) {
      literals.requireValues(filter);
    }
  }

  /**
   * Returns these arguments, or rejects a null for one of those named. A variable without a value
   * counts as null.
   */
  Arguments withoutNull(String... names) {
    for (String name : names) {
      InputValue value = values.get(name);
      if (value != null
          && (value.isNull() || value.items().stream().anyMatch(InputValue::isNull))) {
        throw RequestErrors.of(
            "the argument is null or its variable is missing: give it a value, or leave it out",
            "Argument",
            name);
      }
    }
    return this;
  }

  /** Returns the argument, or null if it is absent or null. */
  @Nullable InputValue get(String name) {
    InputValue inputValue = values.get(name);
    return inputValue == null || inputValue.isNull() ? null : inputValue;
  }

  boolean isNullGiven(String name) {
    InputValue inputValue = values.get(name);
    return inputValue != null && inputValue.isNull();
  }

  @Nullable String text(String name) {
    InputValue inputValue = get(name);
    return inputValue == null ? null : inputValue.text();
  }

  boolean isTrue(String name) {
    return get(name) instanceof InputValue.ScalarValue scalarValue
        && scalarValue.value() instanceof Value.Bool flag
        && flag.value();
  }

  @Nullable Long number(String name) {
    return number(get(name));
  }

  static @Nullable Long number(@Nullable InputValue inputValue) {
    return inputValue instanceof InputValue.ScalarValue scalarValue
            && scalarValue.value() instanceof Value.Int number
        ? Long.valueOf(number.value())
        : null;
  }

  Page page() {
    return page(values);
  }

  static Page page(Map<String, InputValue> values) {
    return new Page(number(values.get("limit")), number(values.get("offset")));
  }

  /** Returns a list of strings, or null if the argument is absent or null. */
  @Nullable List<String> texts(String name) {
    InputValue inputValue = get(name);
    return inputValue == null
        ? null
        : inputValue.items().stream().filter(it -> !it.isNull()).map(InputValue::text).toList();
  }
}
