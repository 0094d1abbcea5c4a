package io.defradb.graphql.validation;

import io.defradb.graphql.syntax.TypeRef;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One occurrence of a variable in a GraphQL request and the type expected there, recorded so that
 * validation can compare it with the variable's declaration.
 *
 * @param expected the expected type; null if any type is accepted
 * @param position where it stands
 */
record VariableUse(String name, @Nullable TypeRef expected, Position position) {
  /** The positions of variables, with the declared types that fit them besides the expected one. */
  enum Position {
    OTHER(""),
    /** The argument {@code docID}, whose type differs between queries and mutations. */
    DOC_IDS("(ID|String)!?|\\[(ID|String)!]!?"),
    /** A search vector, which is rounded to the precision of its field. */
    VECTOR("\\[Float(32|64)?!?]!?");

    private final String types;

    Position(String types) {
      this.types = types;
    }
  }

  /**
   * The other types that fit a type. SDL calls a Float64 a Float, and requests must survive the
   * declaration of a decimal.
   */
  private static final Map<String, Set<String>> ALTERNATIVES =
      Map.of(
          "Float64",
          Set.of("Float"),
          "Decimal",
          Set.of("String", "Int"),
          "DecimalOperatorBlock",
          Set.of("StringOperatorBlock"));

  /** Returns whether a variable of a type is valid here. */
  boolean accepts(TypeRef given) {
    return expected == null
        || isFitting(given, expected)
        || given.toString().matches(position.types);
  }

  /** Returns whether a value of type {@code given} is valid where {@code expected} is required. */
  static boolean isFitting(TypeRef given, TypeRef expected) {
    if (expected instanceof TypeRef.NonNull required) {
      return given instanceof TypeRef.NonNull present
          && isFitting(present.inner(), required.inner());
    }
    if (given instanceof TypeRef.NonNull present) {
      return isFitting(present.inner(), expected);
    }
    if (expected instanceof TypeRef.ListOf list) {
      return given instanceof TypeRef.ListOf own && isFitting(own.element(), list.element());
    }
    return given.equals(expected)
        || ALTERNATIVES.getOrDefault(expected.baseName(), Set.of()).contains(given.toString());
  }
}
