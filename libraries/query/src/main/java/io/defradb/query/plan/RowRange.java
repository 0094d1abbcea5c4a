package io.defradb.query.plan;

/**
 * The offset and limit that a query plan applies to its rows for pagination.
 *
 * @param offset number of rows to skip
 * @param limit maximum number of rows after these; {@code Long.MAX_VALUE}: unlimited
 */
public record RowRange(long offset, long limit) {
  public static final RowRange ALL = new RowRange(0, Long.MAX_VALUE);
  public static final RowRange FIRST = new RowRange(0, 1);

  /** Returns whether no row is left out. */
  public boolean isAll() {
    return offset == 0 && limit == Long.MAX_VALUE;
  }

  /** Returns the number of first rows that are needed; {@code Long.MAX_VALUE}: all rows. */
  public long end() {
    return offset + Math.min(limit, Long.MAX_VALUE - offset);
  }
}
