package io.defradb.graphql.parse;

import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.graphql.validation.Scalars;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Coerces the literals in a validated GraphQL request to the declared types of their arguments and
 * input fields.
 */
final class Literals {
  private final TypeSystem types;
  private final Map<String, InputValue> variables;

  /**
   * Creates a coercion.
   *
   * @param variables the coerced variables that have a value
   */
  Literals(TypeSystem types, Map<String, InputValue> variables) {
    this.types = types;
    this.variables = variables;
  }

  InputValue coerce(TypeRef type, Literal literal) {
    return coerce(type, literal, ValueConverter.ARGUMENT);
  }

  private InputValue coerce(TypeRef type, Literal literal, ValueConverter converter) {
    if (literal instanceof Literal.Variable variable) {
      InputValue value = variable(variable.name());
      return converter == ValueConverter.ROUNDING ? rounded(type, value) : value;
    }
    if (literal instanceof Literal.Null) {
      return InputValue.ScalarValue.NULL;
    }
    return switch (type) {
      case TypeRef.NonNull(TypeRef inner) -> coerce(inner, literal, converter);
      case TypeRef.ListOf(TypeRef element) ->
          new InputValue.ListValue(elements(element, literal, converter));
      case TypeRef.Named(String scalar) ->
          switch (literal) {
            case Literal.ObjectValue object
                when types.base(type) instanceof TypeDef.InputType input ->
                members(input, object);
            case Literal.EnumValue(String word) when types.base(type) instanceof TypeDef.EnumType ->
                new InputValue.ScalarValue(new Value.Text(word));
            default ->
                new InputValue.ScalarValue(
                    Scalars.ofLiteral(scalar, literal, name -> variable(name).value(), converter));
          };
    };
  }

  /** Converts the numbers of a search vector to the precision of its field. */
  private static InputValue rounded(TypeRef type, InputValue vector) {
    return vector instanceof InputValue.ListValue list
        ? new InputValue.ListValue(list.items().stream().map(it -> rounded(type, it)).toList())
        : new InputValue.ScalarValue(
            Scalars.ofVariable(
                type.baseName(), ValueConverter.input(vector.value()), ValueConverter.ROUNDING));
  }

  private InputValue variable(String name) {
    return variables.getOrDefault(name, InputValue.ScalarValue.NULL);
  }

  private List<InputValue> elements(TypeRef element, Literal literal, ValueConverter converter) {
    if (!(literal instanceof Literal.ListValue listValue)) {
      return List.of(coerce(element, literal, converter));
    }
    var elements = new ArrayList<InputValue>(listValue.values().size());
    for (Literal item : listValue.values()) {
      elements.add(coerce(element, item, converter));
    }
    return elements;
  }

  private InputValue members(TypeDef.InputType input, Literal.ObjectValue object) {
    var members = new LinkedHashMap<String, InputValue>();
    for (Literal.Member member : object.members()) {
      TypeDef.Input field = input.fields().get(member.name());
      if (field != null && !isAbsent(member.value())) {
        members.put(member.name(), coerce(field.type(), member.value(), Scalars.converter(input)));
      }
    }
    return new InputValue.ObjectValue(members);
  }

  /** Throws INVALID_REQUEST if a variable inside a filter has no value. */
  void requireValues(Literal part) {
    switch (part) {
      case Literal.Variable(String name) when isAbsent(part) ->
          throw RequestErrors.of(
              "a variable in the filter has no value: give it one, or pass an optional filter whole as a variable",
              "Variable",
              name);
      case Literal.ListValue(var items) -> items.forEach(this::requireValues);
      case Literal.ObjectValue(var members) -> members.forEach(it -> requireValues(it.value()));
      default -> {}
    }
  }

  private boolean isAbsent(Literal literal) {
    return literal instanceof Literal.Variable variable && !variables.containsKey(variable.name());
  }
}
