package io.defradb.graphql.parse;

import io.defradb.document.InputText;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.graphql.validation.OtherSpellings;
import io.defradb.graphql.validation.Scalars;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Coerces the variables of a GraphQL request from parsed JSON to the types that the operation
 * declares. A variable without value and default has no entry: it reads as null, and object members
 * that use it are absent.
 */
public final class VariableValues {
  private static final int FAULTS_MAX = 100;

  private final TypeSystem types;
  private final boolean isFilter;

  private VariableValues(TypeSystem types, boolean isFilter) {
    this.types = types;
    this.isFilter = isFilter;
  }

  /** Returns the coerced variables. Throws INVALID_REQUEST for the first invalid value. */
  public static Map<String, InputValue> coerce(
      TypeSystem types,
      Document document,
      Document.Operation operation,
      Map<String, ? extends @Nullable Object> given) {
    if (operation.variables().isEmpty()) {
      return Map.of();
    }
    var values = new LinkedHashMap<String, InputValue>();
    var coercion = new VariableValues(types, false);
    Set<String> vectors =
        operation.variables().stream().anyMatch(it -> it.type().baseName().startsWith("Float"))
            ? VectorVariables.of(document, operation)
            : Set.of();
    for (Document.Variable variable : operation.variables()) {
      boolean isGiven = given.containsKey(variable.name());
      if (isGiven
          || variable.defaultValue() != null
          || variable.type() instanceof TypeRef.NonNull) {
        ValueConverter converter =
            vectors.contains(variable.name()) ? ValueConverter.ROUNDING : ValueConverter.ARGUMENT;
        values.put(
            variable.name(),
            coercion.value(variable, isGiven, given.get(variable.name()), converter));
      }
    }
    return values;
  }

  /**
   * Coerces a filter that is given outside of a request. Every field can be compared as a whole,
   * arrays too, and a plain value means equality, as in the Go node. Throws INVALID_REQUEST if the
   * filter is invalid.
   */
  public static InputValue filter(TypeSystem types, TypeRef type, Object input) {
    var variable = new Document.Variable("filter", type, null);
    return new VariableValues(types, true).value(variable, true, input, ValueConverter.ARGUMENT);
  }

  private InputValue value(
      Document.Variable variable,
      boolean isGiven,
      @Nullable Object input,
      ValueConverter converter) {
    if (input == null) {
      if (!isGiven && variable.defaultValue() != null) {
        return new Literals(types, Map.of()).coerce(variable.type(), variable.defaultValue());
      }
      if (variable.type() instanceof TypeRef.NonNull) {
        throw refused(variable, "of required type \"" + variable.type() + "\" was not provided.");
      }
      return InputValue.ScalarValue.NULL;
    }
    var faults = new ArrayList<String>();
    InputValue value = coerce(variable.type(), input, converter, faults);
    if (!faults.isEmpty()) {
      throw refused(
          variable,
          "got invalid value " + InputText.excerpt(input) + ".\n" + String.join("\n", faults));
    }
    return value;
  }

  private static DefraException refused(Document.Variable variable, String words) {
    return new DefraException(
        ErrorCode.INVALID_REQUEST, "Variable \"$" + variable.name() + "\" " + words);
  }

  private InputValue coerce(
      TypeRef type, @Nullable Object input, ValueConverter converter, List<String> faults) {
    if (input == null) {
      if (type instanceof TypeRef.NonNull) {
        faults.add("Expected \"" + type + "\", found null.");
      }
      return InputValue.ScalarValue.NULL;
    }
    return switch (type) {
      case TypeRef.NonNull(TypeRef inner) -> coerce(inner, input, converter, faults);
      case TypeRef.ListOf(TypeRef element) ->
          new InputValue.ListValue(elements(element, input, converter, faults));
      case TypeRef.Named _ ->
          switch (types.base(type)) {
            case TypeDef.InputType object -> members(object, input, faults);
            case TypeDef.EnumType choice
                when input instanceof String name && choice.values().containsKey(name) ->
                new InputValue.ScalarValue(new Value.Text(name));
            case TypeDef.EnumType _ -> {
              faults.add(Scalars.error(type, InputText.excerpt(input), null));
              yield InputValue.ScalarValue.NULL;
            }
            case null, default -> scalar(type, input, converter, faults);
          };
    };
  }

  private static InputValue scalar(
      TypeRef type, @Nullable Object input, ValueConverter converter, List<String> faults) {
    try {
      return new InputValue.ScalarValue(Scalars.ofVariable(type.baseName(), input, converter));
    } catch (DefraException rejected) {
      faults.add(Scalars.error(type, InputText.excerpt(input), rejected));
      return InputValue.ScalarValue.NULL;
    }
  }

  private List<InputValue> elements(
      TypeRef element, Object input, ValueConverter converter, List<String> faults) {
    if (!(input instanceof List<?> list)) {
      return List.of(coerce(element, input, converter, faults));
    }
    var elements = new ArrayList<InputValue>(list.size());
    for (Object item : list) {
      var inner = new ArrayList<String>();
      elements.add(coerce(element, item, converter, inner));
      for (int i = 0; i < inner.size() && faults.size() < FAULTS_MAX; i++) {
        faults.add("In element #" + elements.size() + ": " + inner.get(i));
      }
    }
    return elements;
  }

  private InputValue members(TypeDef.InputType type, Object input, List<String> faults) {
    if (isFilter && !(input instanceof Map<?, ?>)) {
      return members(type, Map.of("_eq", input), faults);
    }
    if (!(input instanceof Map<?, ?> object)) {
      faults.add("Expected \"" + type.name() + "\", found not an object.");
      return InputValue.ScalarValue.NULL;
    }
    var names = new TreeSet<String>();
    object.keySet().forEach(it -> names.add(String.valueOf(it)));
    names.removeAll(type.fields().keySet());
    names.removeIf(this::isEquality);
    for (String name : names) {
      faults.add(
          "In field \""
              + name
              + "\": Unknown field."
              + OtherSpellings.hint(name, type.fields().keySet()));
    }
    var members = new LinkedHashMap<String, InputValue>();
    for (Map.Entry<?, ?> member : object.entrySet()) {
      TypeDef.Input field = type.fields().get(String.valueOf(member.getKey()));
      String name = String.valueOf(member.getKey());
      if (field != null) {
        members.put(name, member(type, field, member.getValue(), faults));
      } else if (isEquality(name)) {
        members.put(
            name,
            scalar(TypeRef.named("JSON"), member.getValue(), ValueConverter.ARGUMENT, faults));
      }
    }
    for (TypeDef.Input field : type.fields().values()) {
      if (field.type() instanceof TypeRef.NonNull && !object.containsKey(field.name())) {
        member(type, field, null, faults);
      }
    }
    return new InputValue.ObjectValue(members);
  }

  private boolean isEquality(String name) {
    return isFilter && (name.equals("_eq") || name.equals("_ne"));
  }

  private InputValue member(
      TypeDef.InputType type, TypeDef.Input field, @Nullable Object input, List<String> faults) {
    var inner = new ArrayList<String>();
    InputValue value = coerce(field.type(), input, Scalars.converter(type), inner);
    for (int i = 0; i < inner.size() && faults.size() < FAULTS_MAX; i++) {
      faults.add("In field \"" + field.name() + "\": " + inner.get(i));
    }
    return value;
  }
}
