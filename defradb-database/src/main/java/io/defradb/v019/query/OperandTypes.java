package io.defradb.v019.query;

import io.defradb.document.Value;
import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.filter.Numbers;
import io.defradb.request.Filter.Condition;
import java.util.List;

/**
 * Reproduces a quirk of query filters in the Go implementation of DefraDB (v0.19): an integer
 * inside a list operand never equals a number stored in a JSON field. That version compares
 * operands by their Go types, and its stored JSON has floats.
 */
public final class OperandTypes implements ComparisonRules {
  /** Replaces comparisons with operands that no stored value equals. */
  @Override
  public Condition.Compare tested(Condition.Compare written) {
    return switch (written.operator()) {
      case "_eq" -> isEverStored(written.operand()) ? written : none("_in");
      case "_ne" -> isEverStored(written.operand()) ? written : none("_nin");
      case "_in", "_nin" ->
          written.operand() instanceof Value.Items items
              ? new Condition.Compare(
                  written.operator(),
                  new Value.Items(
                      items.values().stream().filter(OperandTypes::isEverStored).toList()))
              : written;
      default -> written;
    };
  }

  private static Condition.Compare none(String operator) {
    return new Condition.Compare(operator, new Value.Items(List.of()));
  }

  /**
   * Returns false for operands with an integer in a list, or in an object within one. An integer
   * that a double cannot represent is accepted: it may come from a variable, where all other
   * numbers are floats.
   */
  private static boolean isEverStored(Value operand) {
    if (operand instanceof Value.Items items) {
      return items.values().stream().noneMatch(OperandTypes::hasInteger);
    }
    return !(operand instanceof Value.Fields fields)
        || fields.values().values().stream().allMatch(OperandTypes::isEverStored);
  }

  private static boolean hasInteger(Value value) {
    if (value instanceof Value.Items items) {
      return items.values().stream().anyMatch(OperandTypes::hasInteger);
    }
    return (value instanceof Value.Int number && Numbers.isExact(number.value()))
        || (value instanceof Value.Fields fields
            && fields.values().values().stream().anyMatch(OperandTypes::hasInteger));
  }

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
