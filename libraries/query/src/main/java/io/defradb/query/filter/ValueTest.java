package io.defradb.query.filter;

import io.defradb.document.Value;

/**
 * A predicate on one field value, compiled from a condition of a query filter. Immutable, safe for
 * use by many threads.
 */
@FunctionalInterface
public interface ValueTest {
  boolean matches(Value value);

  /** Matches every value: the empty conjunction. */
  ValueTest EVERYTHING = value -> true;
}
