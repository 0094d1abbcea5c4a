package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;

/**
 * An operator of query filters, such as {@code _eq} or {@code _like}, which compiles its operand
 * into a predicate on field values.
 */
public interface FilterOperator {
  /** The type of an operand. */
  enum OperandType {
    /** The type of the tested values. */
    VALUE,
    LIST_OF_VALUES,
    TEXT
  }

  /** Returns the name in requests, such as {@code _eq}. */
  String name();

  /** Returns the sentence that describes the operator in GraphQL types. */
  String description();

  /** Returns the type of the operand in requests. */
  default OperandType operandType() {
    return OperandType.VALUE;
  }

  /** Returns whether the operator applies to fields or elements of {@code kind}. */
  boolean isFor(FieldKind kind);

  /** Returns whether values of {@code kind} can be tested against {@code operand}. */
  default boolean isComparable(FieldKind kind, Value operand) {
    return true;
  }

  /** Compiles a test of values of {@code kind} against an {@code operand} that is comparable. */
  ValueTest prepare(FieldKind kind, Value operand);
}
