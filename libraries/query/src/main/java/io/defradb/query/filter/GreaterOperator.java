package io.defradb.query.filter;

/**
 * Implements the query filter operator {@code _gt}, which matches values greater than the operand.
 */
final class GreaterOperator extends ComparisonOperator {
  @Override
  public String name() {
    return "_gt";
  }

  @Override
  public String description() {
    return "The value is greater.";
  }

  @Override
  boolean accepts(int order) {
    return order > 0;
  }
}
