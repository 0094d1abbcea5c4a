package io.defradb.query.operator;

import org.jspecify.annotations.Nullable;

/**
 * A pull-based query operator (Volcano iterator model) that executes one node of a query plan and
 * returns its rows one at a time. Read rows until {@code next} returns null, then close it. Not
 * thread-safe.
 */
interface Operator extends AutoCloseable {
  /** Returns the next row, or null after the last one, also when called again. */
  @Nullable Row next();

  /** Closes all cursors below this operator; repeated calls have no effect. */
  @Override
  void close();
}
