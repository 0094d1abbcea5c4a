package io.defradb.query.filter;

/**
 * Implements the query filter operator {@code _lt}, which matches values less than the operand.
 * Nothing is less than null, and unset fields never match.
 */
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

  @Override
  boolean acceptsNullAgainstNull() {
    return false;
  }

  @Override
  boolean acceptsValueAgainstNull() {
    return false;
  }
}
