package io.defradb.query.aggregate;

import io.defradb.document.Value;

/**
 * Accumulates the input values of one query aggregate, such as a sum or a count, and returns its
 * result. Not thread-safe.
 */
public interface Accumulator {
  /**
   * Adds one member. The value is {@code Value.NULL} if it is unset or only members are counted.
   */
  void add(Value value);

  /** Adds {@code count} members whose values are not needed. */
  default void addMembers(long count) {
    for (long i = 0; i < count; i++) {
      add(Value.NULL);
    }
  }

  /** Returns the aggregate of all members added so far. */
  Value result();
}
