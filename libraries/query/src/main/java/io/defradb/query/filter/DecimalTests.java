package io.defradb.query.filter;

import io.defradb.document.DecimalStrings;
import io.defradb.document.Decimals;
import io.defradb.document.FieldKind;
import io.defradb.document.InputText;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.filter.FilterOperator.OperandType;
import io.defradb.request.Filter.Condition;

/**
 * Compiles a comparison of decimals into a comparison of their sort keys. A stored string that is
 * no number is neither equal to, less than, nor greater than a number.
 */
final class DecimalTests {
  private static final double CONSECUTIVE_DOUBLES_END = 0x1p53;

  private DecimalTests() {}

  /** Compiles a comparison. Throws INVALID_VALUE if an operand is no number. */
  static ValueTest of(FilterOperator operator, Value operand, ComparisonRules rules) {
    if (operator.operandType() == OperandType.TEXT || operand.isNull()) {
      return ofStrings(operator, operand, rules);
    }
    if (operator.operandType() == OperandType.LIST_OF_VALUES
        && operand instanceof Value.Items items) {
      var keys = new Value.Items(items.values().stream().map(DecimalTests::key).toList());
      ValueTest test = ofStrings(operator, keys, rules);
      return value -> test.matches(DecimalStrings.sortKey(value));
    }
    ValueTest test = ofStrings(operator, key(operand), rules);
    boolean needsNumber = operator instanceof ComparisonOperator;
    return value -> {
      Value key = DecimalStrings.sortKey(value);
      return test.matches(key) && (!needsNumber || DecimalStrings.isKeyOfNumber(key));
    };
  }

  private static ValueTest ofStrings(
      FilterOperator operator, Value operand, ComparisonRules rules) {
    return FieldTests.of(FieldKind.STRING, new Condition.Compare(operator.name(), operand), rules);
  }

  private static Value key(Value operand) {
    Object input =
        operand instanceof Value.Float64 number
            ? (Object) exactInteger(number.value())
            : ValueConverter.input(operand);
    try {
      return DecimalStrings.sortKey(ValueConverter.EXACT.value(FieldKind.DECIMAL, input));
    } catch (DefraException rejected) {
      throw rejected.with("Value", InputText.excerpt(input));
    }
  }

  /**
   * Returns the integer of an operand below {@code _alias}, where numbers are doubles. A fraction
   * is rejected, because 0.1 and 0.10000000000000001 are the same double.
   */
  private static long exactInteger(double number) {
    if (number != Math.rint(number) || Math.abs(number) >= CONSECUTIVE_DOUBLES_END) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "below _alias, this number may have lost digits: write a decimal as a string, such as"
              + " \"8.75\"",
          "Value",
          Decimals.messageText(number));
    }
    return (long) number;
  }
}
