package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;

/**
 * Implements the query filter operators {@code _ne}, {@code _nin}, {@code _nlike} and {@code
 * _nilike} by negating another operator. An unset value matches if it does not match the other
 * operator.
 */
final class NegatedOperator implements FilterOperator {
  private final String name;
  private final String description;
  private final FilterOperator negated;

  NegatedOperator(String name, String description, FilterOperator negated) {
    this.name = name;
    this.description = description;
    this.negated = negated;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String description() {
    return description;
  }

  @Override
  public OperandType operandType() {
    return negated.operandType();
  }

  @Override
  public boolean isFor(FieldKind kind) {
    return negated.isFor(kind);
  }

  @Override
  public boolean isComparable(FieldKind kind, Value operand) {
    return negated.isComparable(kind, operand);
  }

  @Override
  public ValueTest prepare(FieldKind kind, Value operand) {
    ValueTest test = negated.prepare(kind, operand);
    return value -> !test.matches(value);
  }
}
