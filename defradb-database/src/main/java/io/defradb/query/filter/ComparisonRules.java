package io.defradb.query.filter;

import io.defradb.document.Value;
import io.defradb.request.Filter.Condition;

/**
 * Lets a dialect of the query language rewrite filter comparisons, such as {@code _gt}, and choose
 * how error messages name the types of their operands. The default methods leave comparisons
 * unchanged.
 */
public interface ComparisonRules {
  ComparisonRules PLAIN = new ComparisonRules() {};

  /** Returns the comparison that is tested instead of the written one. */
  default Condition.Compare tested(Condition.Compare written) {
    return written;
  }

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
