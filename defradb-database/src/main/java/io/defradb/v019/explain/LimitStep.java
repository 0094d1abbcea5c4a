package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Page;
import io.defradb.v019.query.UnsignedPages;

/**
 * Imitates the Go implementation's {@code limitNode}, the query plan operator for pagination, only
 * to produce GraphQL {@code @explain} output. It skips {@code offset} rows and returns the next
 * {@code limit} rows. A limit of 0 means unlimited.
 */
final class LimitStep extends UnaryStep {
  private final long offset;
  private final long limit;
  private long rows;

  LimitStep(Step source, Page page) {
    super("limitNode", written(page), source);
    this.offset = UnsignedPages.skipped(page);
    this.limit = UnsignedPages.taken(page);
  }

  private static Value written(Page page) {
    boolean isUnlimited = page.limit() == null || page.limit() == 0;
    ExplainJsonBuilder written = ExplainJsonBuilder.of(page);
    return (isUnlimited ? written.with("limit", Value.NULL) : written).done();
  }

  @Override
  void begin() {
    rows = 0;
    super.begin();
  }

  @Override
  boolean advance() {
    if (limit != 0 && rows >= limit + offset) {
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
