package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;

/**
 * Base class of the query filter operators that compare by order: {@code _gt}, {@code _ge}, {@code
 * _lt} and {@code _le}. An unset field satisfies no comparison.
 */
abstract class ComparisonOperator implements FilterOperator {
  /** Tests a comparison result, as of {@code compare(value, operand)} with both set. */
  abstract boolean accepts(int order);

  @Override
  public boolean isFor(FieldKind kind) {
    return switch (kind) {
      case INT, FLOAT64, FLOAT32, DECIMAL, DATE_TIME, STRING, ID, JSON -> true;
      default -> false;
    };
  }

  @Override
  public boolean isComparable(FieldKind kind, Value operand) {
    boolean isString = kind == FieldKind.STRING || kind == FieldKind.ID;
    return kind == FieldKind.DATE_TIME
        || (isString && operand instanceof Value.Text)
        || Numbers.isNumber(operand);
  }

  @Override
  public ValueTest prepare(FieldKind kind, Value operand) {
    if (kind == FieldKind.INT && operand instanceof Value.Int number) {
      long limit = number.value();
      return value -> value instanceof Value.Int it && accepts(Long.compare(it.value(), limit));
    }
    if (Numbers.isNumber(operand)) {
      return value -> Numbers.isNumber(value) && accepts(ValueOrder.PLAIN.compare(value, operand));
    }
    ValueOrder order = ValueOrder.of(kind);
    return value -> value.type() == operand.type() && accepts(order.compare(value, operand));
  }
}
