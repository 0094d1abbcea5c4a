package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.util.TreeSet;

/**
 * Implements the query filter operator {@code _in}, which matches values equal to any element of a
 * list. The list may contain null.
 */
final class InOperator implements FilterOperator {
  @Override
  public String name() {
    return "_in";
  }

  @Override
  public String description() {
    return "The value is in the list.";
  }

  @Override
  public OperandType operandType() {
    return OperandType.LIST_OF_VALUES;
  }

  @Override
  public boolean isFor(FieldKind kind) {
    return !kind.isArray();
  }

  @Override
  public boolean isComparable(FieldKind kind, Value operand) {
    return operand instanceof Value.Items;
  }

  @Override
  public ValueTest prepare(FieldKind kind, Value operand) {
    var members = new TreeSet<Value>(ValueOrder.of(kind));
    members.addAll(((Value.Items) operand).values());
    return members::contains;
  }
}
