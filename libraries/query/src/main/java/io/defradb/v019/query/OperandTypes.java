package io.defradb.v019.query;

import io.defradb.document.Value;
import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.filter.Numbers;

/**
 * Names the operands of query filters by their Go types in error messages, as the Go implementation
 * of DefraDB (v0.19) does.
 */
public final class OperandTypes implements ComparisonRules {

  @Override
  public String typeName(Value operand) {
    return switch (operand.type()) {
      case NULL -> "<nil>";
      case BOOL -> "bool";
      case INT -> "int32";
      case FLOAT64, FLOAT32 -> // whole numbers are integers, as in literals
          Numbers.toDouble(operand) % 1 == 0 ? "int32" : "float64";
      case TEXT -> "string";
      case LIST -> "[]interface {}";
      case MAP -> "map[string]interface {}";
    };
  }
}
