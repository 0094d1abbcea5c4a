package io.defradb.v019.query;

import io.defradb.query.plan.PagedList;
import io.defradb.query.plan.RowRange;
import io.defradb.request.Page;
import org.jspecify.annotations.Nullable;

/**
 * Interprets a query's {@code limit} and {@code offset} as unsigned integers, so that pagination
 * matches the Go implementation of DefraDB (v0.19). Negative numbers therefore exceed any number of
 * rows. A limit of 0 means all rows, but no elements of an array and no documents of a group.
 */
public final class UnsignedPages {
  private UnsignedPages() {}

  static RowRange range(Page page, PagedList list) {
    long limit = taken(page) == 0 ? Long.MAX_VALUE : taken(page);
    return switch (list) {
      case ROWS ->
          isOneLeft(page) ? new RowRange(first(page), 1) : new RowRange(skipped(page), limit);
      case GROUPED_DOCUMENTS -> isOfNone(page) ? RowRange.NONE : new RowRange(skipped(page), limit);
      case GROUPED_COMMITS -> new RowRange(skipped(page), limit);
      case ELEMENTS -> isOfNone(page) ? RowRange.NONE : new RowRange(first(page), limit);
    };
  }

  /** Returns whether both pages select the same rows, even if written differently. */
  public static boolean areAlike(Page a, Page b) {
    return a.isGiven() == b.isGiven()
        && orZero(a.limit()) == orZero(b.limit())
        && orZero(a.offset()) == orZero(b.offset());
  }

  /** Returns the number of rows to skip. */
  public static long skipped(Page page) {
    // If the unsigned sum of limit and offset overflows, no rows are left.
    boolean isOver = isUnsigned(page.limit()) && first(page) > 0 && end(page) >= 0;
    return isOver ? Long.MAX_VALUE : first(page);
  }

  /** Returns the maximum number of rows; 0 for all. */
  public static long taken(Page page) {
    return Math.max(orZero(page.limit()), 0);
  }

  /**
   * Returns whether the page selects nothing from a list inside an object: an array or the
   * documents of a group.
   */
  public static boolean isOfNone(Page page) {
    return page.isGiven() && orZero(page.limit()) == 0;
  }

  /**
   * Returns whether one row remains although the sum of limit and offset overflows: the end of
   * streamed rows is checked before each row.
   */
  private static boolean isOneLeft(Page page) {
    return isUnsigned(page.limit()) && end(page) > 0;
  }

  private static long first(Page page) {
    long offset = orZero(page.offset());
    return offset < 0 ? Long.MAX_VALUE : offset;
  }

  private static long end(Page page) {
    return orZero(page.limit()) + orZero(page.offset());
  }

  private static boolean isUnsigned(@Nullable Long number) {
    return orZero(number) < 0;
  }

  private static long orZero(@Nullable Long number) {
    return number == null ? 0 : number;
  }
}
