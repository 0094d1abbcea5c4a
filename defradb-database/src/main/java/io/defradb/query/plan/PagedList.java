package io.defradb.query.plan;

/**
 * Identifies the kind of list that a query's {@code limit} and {@code offset} apply to, so that a
 * query dialect can paginate rows, group members and array elements differently.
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
