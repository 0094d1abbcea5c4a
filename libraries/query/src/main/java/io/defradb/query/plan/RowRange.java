package io.defradb.query.plan;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Page;
import java.util.Objects;

/**
 * The offset and limit that a query plan applies to its rows for pagination.
 *
 * @param offset number of rows to skip
 * @param limit maximum number of rows after these; {@code Long.MAX_VALUE}: unlimited
 */
public record RowRange(long offset, long limit) {
  public static final RowRange ALL = new RowRange(0, Long.MAX_VALUE);
  public static final RowRange FIRST = new RowRange(0, 1);

  /**
   * Returns the rows that a limit and an offset select.
   *
   * @throws DefraException INVALID_REQUEST if either is negative
   */
  public static RowRange of(Page page) {
    long offset = Objects.requireNonNullElse(page.offset(), 0L);
    long limit = Objects.requireNonNullElse(page.limit(), Long.MAX_VALUE);
    if (offset < 0 || limit < 0) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "limit and offset must not be negative: leave them out to select all rows",
          offset < 0 ? "Offset" : "Limit",
          offset < 0 ? offset : limit);
    }
    return new RowRange(limit == 0 ? 0 : offset, limit);
  }

  /** Returns whether no row is left out. */
  public boolean isAll() {
    return offset == 0 && limit == Long.MAX_VALUE;
  }

  /** Returns the number of first rows that are needed; {@code Long.MAX_VALUE}: all rows. */
  public long end() {
    return offset + Math.min(limit, Long.MAX_VALUE - offset);
  }
}
