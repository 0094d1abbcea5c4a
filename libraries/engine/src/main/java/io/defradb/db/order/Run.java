package io.defradb.db.order;

/**
 * Describes an immutable sorted list of entries in the store.
 *
 * @param size the number of entries, including removals
 * @param hasUnsortable whether a document has no position, so that the order cannot be used
 */
record Run(long id, long size, long removals, boolean hasUnsortable) {
  /** Returns the level whose only page is the root. Level 0 has the entries themselves. */
  int rootLevel() {
    int level = 0;
    while (pages(level) > 1) {
      level++;
    }
    return level;
  }

  long pages(int level) {
    long count = size;
    for (int i = 0; i <= level; i++) {
      count = Math.ceilDiv(count, RunPage.ENTRIES);
    }
    return count;
  }
}
