package io.defradb.query.aggregate;

/**
 * An aggregate function of the query language, such as {@code _sum} or {@code _count}, which
 * creates an accumulator for each computation. Immutable.
 */
public interface AggregateFunction {
  /** Returns the name in requests, such as {@code _sum}. */
  String name();

  Accumulator start();
}
