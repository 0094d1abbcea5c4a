package io.defradb.query.aggregate;

import io.defradb.document.FieldKind;

/**
 * An aggregate function of the query language, such as {@code _sum} or {@code _count}, which
 * creates an accumulator for each computation. Immutable.
 */
public interface AggregateFunction {
  /** Returns the name in requests, such as {@code _sum}. */
  String name();

  /** Returns whether the function applies to DateTimes, and then returns a DateTime. */
  default boolean isForTimes() {
    return false;
  }

  /** Begins to aggregate values of a kind. */
  Accumulator start(FieldKind kind);
}
