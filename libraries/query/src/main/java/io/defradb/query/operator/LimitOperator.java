package io.defradb.query.operator;

import org.jspecify.annotations.Nullable;

/**
 * The query operator for pagination: skips {@code offset} rows, returns the next {@code limit}
 * rows, then stops reading its input.
 */
final class LimitOperator implements Operator {
  private final Operator source;
  private long toSkip;
  private long toPass;

  /**
   * Creates the operator.
   *
   * @param limit maximum number of rows; {@code Long.MAX_VALUE}: unlimited
   */
  LimitOperator(Operator source, long offset, long limit) {
    this.source = source;
    this.toSkip = offset;
    this.toPass = limit;
  }

  @Override
  public @Nullable Row next() {
    for (; toSkip > 0; toSkip--) {
      if (source.next() == null) {
        toPass = 0;
        return null;
      }
    }
    if (toPass <= 0) {
      return null;
    }
    toPass--;
    return source.next();
  }

  @Override
  public void close() {
    source.close();
  }
}
