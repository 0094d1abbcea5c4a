package io.defradb.query.filter;

import io.defradb.document.Value;

/**
 * Lets a dialect of the query language choose how error messages name the types of the operands of
 * filter comparisons, such as {@code _gt}.
 */
public interface ComparisonRules {
  ComparisonRules PLAIN = new ComparisonRules() {};

  /** Returns the name of an operand's type in the error for an operand that has no order. */
  default String typeName(Value operand) {
    return switch (operand.type()) {
      case NULL -> "null";
      case BOOL -> "boolean";
      case INT, FLOAT64, FLOAT32 -> "number";
      case TEXT -> "string";
      case LIST -> "array";
      case MAP -> "object";
    };
  }
}
