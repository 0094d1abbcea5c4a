package io.defradb.query.filter;

/**
 * Implements the query filter operator {@code _ge}, which matches values greater than or equal to
 * the operand.
 */
final class GreaterOrEqualOperator extends ComparisonOperator {
  @Override
  public String name() {
    return "_ge";
  }

  @Override
  public String description() {
    return "The value is greater or equal.";
  }

  @Override
  boolean accepts(int order) {
    return order >= 0;
  }
}
