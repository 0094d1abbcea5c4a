package io.defradb.query.plan;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;

/**
 * Supplies the query planner with the query that defines a database view, parsed from the view's
 * stored description. Safe for use by many threads.
 */
@FunctionalInterface
public interface ViewQueries {
  /** Rejects every view, for nodes without view support. */
  ViewQueries NONE =
      (view, catalog) -> {
        throw new DefraException(
            ErrorCode.UNSUPPORTED, "views are not supported", "Name", view.name());
      };

  /**
   * Returns the selection that produces the rows of the view.
   *
   * @throws io.defradb.error.DefraException INVALID_REQUEST when the collections of {@code catalog}
   *     no longer support the query
   */
  Select of(CollectionVersion view, Catalog catalog);
}
