package io.defradb.graphql.validation;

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
  private static final int FAULTS_MAX = 100;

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
  public List<String> faults(TypeRef type, @Nullable Literal literal) {
    if (type instanceof TypeRef.NonNull nonNull) {
      if (literal == null || literal instanceof Literal.Null) {
        return List.of("Expected \"" + type + "\", found null.");
      }
      return faults(nonNull.inner(), literal);
    }
    if (literal == null || literal instanceof Literal.Null || literal instanceof Literal.Variable) {
      return List.of();
    }
    if (type instanceof TypeRef.ListOf list) {
      return literal instanceof Literal.ListValue listValue
          ? elementFaults(list.element(), listValue)
          : faults(list.element(), literal);
    }
    TypeDef named = types.base(type);
    if (named instanceof TypeDef.InputType input) {
      return literal instanceof Literal.ObjectValue object
          ? memberFaults(input, object)
          : List.of("Expected \"" + input.name() + "\", found not an object.");
    }
    boolean isValid =
        named instanceof TypeDef.EnumType choice
            ? literal instanceof Literal.EnumValue enumValue
                && choice.values().containsKey(enumValue.name())
            : ScalarLiterals.isOf(type.baseName(), literal, integerMax);
    return isValid ? List.of() : List.of("Expected type \"" + type + "\", found " + literal + ".");
  }

  private List<String> elementFaults(TypeRef element, Literal.ListValue listValue) {
    var faults = new ArrayList<String>();
    for (Literal item : listValue.values()) {
      // The numbers in the text count the errors of an element, not the elements.
      int number = 1;
      for (String fault : faults(element, item)) {
        faults.add("In element #" + number++ + ": " + fault);
      }
      if (faults.size() >= FAULTS_MAX) {
        break;
      }
    }
    return faults;
  }

  private List<String> memberFaults(TypeDef.InputType input, Literal.ObjectValue object) {
    var faults = new ArrayList<String>();
    var given = new HashMap<String, Literal>();
    for (Literal.Member member : object.members()) {
      given.put(member.name(), member.value());
      if (!input.fields().containsKey(member.name())) {
        faults.add("In field \"" + member.name() + "\": Unknown field.");
      }
    }
    for (TypeDef.Input field : input.fields().values()) {
      if (faults.size() >= FAULTS_MAX) {
        break;
      }
      for (String fault : faults(field.type(), given.get(field.name()))) {
        faults.add("In field \"" + field.name() + "\": " + fault);
      }
    }
    return faults;
  }
}
