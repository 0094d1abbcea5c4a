package io.defradb.query.plan;

/**
 * The kinds of lists that a query's {@code limit} and {@code offset} can paginate: result rows, the
 * members of a group, or array elements.
 */
public enum PagedList {
  /** Documents or commits that are selected by themselves or through a relation. */
  ROWS,
  /** The documents of a group. */
  GROUPED_DOCUMENTS,
  /** The commits of a group. */
  GROUPED_COMMITS,
  /** The elements of an array field. */
  ELEMENTS
}
