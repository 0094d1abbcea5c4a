package io.defradb.graphql.validation;

import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.TypeRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the literal values in a GraphQL request against the input types that the schema
 * expects. Variables are validated elsewhere, once their values are known.
 */
public final class LiteralCheck {
  /**
   * Limits the messages for one literal, because a large list could have as many errors as
   * elements.
   */
  private static final int ERRORS_MAX = 100;

  private final TypeSystem types;
  private final long integerMax;

  LiteralCheck(TypeSystem types) {
    this(types, Long.MAX_VALUE);
  }

  /**
   * Creates a check.
   *
   * @param integerMax the greatest value of type Int; the least one is {@code -integerMax - 1}
   */
  public LiteralCheck(TypeSystem types, long integerMax) {
    this.types = types;
    this.integerMax = integerMax;
  }

  /**
   * Returns one line per error; empty if the literal is valid.
   *
   * @param literal the literal; null if absent
   */
  public List<String> errors(TypeRef type, @Nullable Literal literal) {
    return errors(type, literal, ValueConverter.ARGUMENT);
  }

  private List<String> errors(TypeRef type, @Nullable Literal literal, ValueConverter converter) {
    if (type instanceof TypeRef.NonNull nonNull) {
      if (literal == null || literal instanceof Literal.Null) {
        return List.of("Expected \"" + type + "\", found null.");
      }
      return errors(nonNull.inner(), literal, converter);
    }
    if (literal == null || literal instanceof Literal.Null || literal instanceof Literal.Variable) {
      return List.of();
    }
    if (type instanceof TypeRef.ListOf list) {
      return literal instanceof Literal.ListValue listValue
          ? elementErrors(list.element(), listValue, converter)
          : errors(list.element(), literal, converter);
    }
    TypeDef named = types.base(type);
    if (named instanceof TypeDef.InputType input) {
      return literal instanceof Literal.ObjectValue object
          ? memberErrors(input, object)
          : List.of("Expected \"" + input.name() + "\", found not an object.");
    }
    try {
      boolean isValid =
          named instanceof TypeDef.EnumType choice
              ? literal instanceof Literal.EnumValue enumValue
                  && choice.values().containsKey(enumValue.name())
              : isInRange(
                  Scalars.ofLiteral(type.baseName(), literal, name -> Value.NULL, converter));
      String hint =
          !isValid && named instanceof TypeDef.EnumType choice
              ? OtherSpellings.hint(literal.toString(), choice.values().keySet())
              : "";
      return isValid ? List.of() : List.of(Scalars.error(type, literal, null) + hint);
    } catch (DefraException rejected) {
      return List.of(Scalars.error(type, literal, rejected));
    }
  }

  private boolean isInRange(Value value) {
    return !(value instanceof Value.Int number)
        || (number.value() <= integerMax && number.value() >= -integerMax - 1);
  }

  private List<String> elementErrors(
      TypeRef element, Literal.ListValue listValue, ValueConverter converter) {
    var errors = new ArrayList<String>();
    int position = 0;
    for (Literal item : listValue.values()) {
      position++;
      // The Go node calls every element #1. Its text is kept where it shows the element itself.
      int number = item instanceof Literal.ObjectValue ? position : 1;
      for (String error : errors(element, item, converter)) {
        errors.add("In element #" + number + ": " + error);
      }
      if (errors.size() >= ERRORS_MAX) {
        break;
      }
    }
    return errors;
  }

  private List<String> memberErrors(TypeDef.InputType input, Literal.ObjectValue object) {
    var errors = new ArrayList<String>();
    ValueConverter converter = Scalars.converter(input);
    var given = new HashMap<String, Literal>();
    for (Literal.Member member : object.members()) {
      given.put(member.name(), member.value());
      if (!input.fields().containsKey(member.name())) {
        errors.add(
            "In field \""
                + member.name()
                + "\": Unknown field."
                + OtherSpellings.hint(member.name(), input.fields().keySet()));
      }
    }
    for (TypeDef.Input field : input.fields().values()) {
      if (errors.size() >= ERRORS_MAX) {
        break;
      }
      for (String error : errors(field.type(), given.get(field.name()), converter)) {
        errors.add("In field \"" + field.name() + "\": " + error);
      }
    }
    return errors;
  }
}
