package io.defradb.query.filter;

/**
 * Implements the query filter operator {@code _le}, which matches values less than or equal to the
 * operand.
 */
final class LessOrEqualOperator extends ComparisonOperator {
  @Override
  public String name() {
    return "_le";
  }

  @Override
  public String description() {
    return "The value is less or equal.";
  }

  @Override
  boolean accepts(int order) {
    return order <= 0;
  }
}
