package io.defradb.query.filter;

/** Implements the query filter operator {@code _lt}, which matches values less than the operand. */
final class LessOperator extends ComparisonOperator {
  @Override
  public String name() {
    return "_lt";
  }

  @Override
  public String description() {
    return "The value is less.";
  }

  @Override
  boolean accepts(int order) {
    return order < 0;
  }
}
