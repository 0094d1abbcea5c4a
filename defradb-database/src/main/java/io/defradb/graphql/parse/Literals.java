package io.defradb.graphql.parse;

import io.defradb.document.DateTimes;
import io.defradb.document.Value;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.TypeRef;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Coerces the literals in a validated GraphQL request to the declared types of their arguments and
 * input fields.
 */
public final class Literals {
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
    if (literal instanceof Literal.Variable variable) {
      return variables.getOrDefault(variable.name(), InputValue.ScalarValue.NULL);
    }
    if (literal instanceof Literal.Null) {
      return InputValue.ScalarValue.NULL;
    }
    if (type instanceof TypeRef.NonNull nonNull) {
      return coerce(nonNull.inner(), literal);
    }
    if (type instanceof TypeRef.ListOf list) {
      return new InputValue.ListValue(elements(list.element(), literal));
    }
    if (types.base(type) instanceof TypeDef.InputType input
        && literal instanceof Literal.ObjectValue object) {
      return members(input, object);
    }
    String name = type.baseName();
    return new InputValue.ScalarValue(
        name.equals("JSON") ? json(literal, false) : scalar(name, literal));
  }

  private List<InputValue> elements(TypeRef element, Literal literal) {
    if (!(literal instanceof Literal.ListValue listValue)) {
      return List.of(coerce(element, literal));
    }
    var elements = new ArrayList<InputValue>(listValue.values().size());
    for (Literal item : listValue.values()) {
      elements.add(coerce(element, item));
    }
    return elements;
  }

  private InputValue members(TypeDef.InputType input, Literal.ObjectValue object) {
    var members = new LinkedHashMap<String, InputValue>();
    for (Literal.Member member : object.members()) {
      TypeDef.Input field = input.fields().get(member.name());
      if (field != null && !isAbsent(member.value())) {
        members.put(member.name(), coerce(field.type(), member.value()));
      }
    }
    return new InputValue.ObjectValue(members);
  }

  private boolean isAbsent(Literal literal) {
    return literal instanceof Literal.Variable variable && !variables.containsKey(variable.name());
  }

  /** Coerces a literal to a scalar type other than JSON. */
  public static Value scalar(String type, Literal literal) {
    return switch (literal.kind()) {
      case INT -> number(type, ((Literal.Int) literal).digits());
      case FLOAT -> number(type, ((Literal.Float) literal).digits());
      case TEXT -> text(type, ((Literal.Text) literal).value());
      case WORD -> new Value.Text(((Literal.EnumValue) literal).name());
      case BOOL -> Value.Bool.of(((Literal.Bool) literal).value());
      case NULL, ITEMS, MEMBERS, VARIABLE -> Value.NULL;
    };
  }

  private static Value number(String type, String digits) {
    return switch (type) {
      case "Int" -> new Value.Int(Long.parseLong(digits));
      case "Float32" -> new Value.Float32(Float.parseFloat(digits));
      case "ID" -> new Value.Text(digits);
      default -> new Value.Float64(Double.parseDouble(digits));
    };
  }

  static Value text(String type, String text) {
    return new Value.Text(type.equals("DateTime") ? DateTimes.canonical(text) : text);
  }

  /**
   * Coerces a JSON literal. Unquoted words become strings; integers become floats, except in lists.
   */
  private Value json(Literal literal, boolean inList) {
    if (literal instanceof Literal.ListValue listValue) {
      var values = new ArrayList<Value>(listValue.values().size());
      listValue.values().forEach(it -> values.add(json(it, true)));
      return new Value.Items(values);
    }
    if (literal instanceof Literal.ObjectValue object) {
      var values = new TreeMap<String, Value>();
      object.members().forEach(it -> values.put(it.name(), json(it.value(), inList)));
      return new Value.Fields(values);
    }
    if (literal instanceof Literal.Variable variable) {
      InputValue value = variables.getOrDefault(variable.name(), InputValue.ScalarValue.NULL);
      return VariableValues.json(value.value(), LooseScalars::inJson);
    }
    return literal instanceof Literal.Int number
        ? whole(number.digits(), inList)
        : scalar("", literal);
  }

  private static Value whole(String digits, boolean inList) {
    try {
      long number = Long.parseLong(digits);
      return inList ? new Value.Int(number) : LooseScalars.inJson(number);
    } catch (NumberFormatException beyond64Bits) {
      return new Value.Float64(Double.parseDouble(digits));
    }
  }
}
