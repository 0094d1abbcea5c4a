package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Page;
import java.util.Objects;

/**
 * Imitates the Go implementation's {@code limitNode}, the query plan operator for pagination, only
 * to produce GraphQL {@code @explain} output. It skips {@code offset} rows and returns the next
 * {@code limit} rows.
 */
final class LimitStep extends UnaryStep {
  private final long offset;
  private final long limit;
  private long rows;

  LimitStep(Step source, Page page) {
    super("limitNode", written(page), source);
    this.offset = offset(page);
    this.limit = limit(page);
  }

  /** Returns the number of rows to skip. */
  static long offset(Page page) {
    return Objects.requireNonNullElse(page.offset(), 0L);
  }

  /** Returns the maximum number of rows. */
  static long limit(Page page) {
    return Objects.requireNonNullElse(page.limit(), Long.MAX_VALUE);
  }

  private static Value written(Page page) {

    ExplainJsonBuilder written = ExplainJsonBuilder.of(page);
    return (page.limit() == null ? written.with("limit", Value.NULL) : written).done();
  }

  @Override
  void begin() {
    rows = 0;
    super.begin();
  }

  @Override
  boolean advance() {
    if (limit == 0 || rows - offset >= limit) {
      return false;
    }
    do {
      if (!source().next()) {
        return false;
      }
      rows++;
    } while (rows <= offset);
    return true;
  }
}
