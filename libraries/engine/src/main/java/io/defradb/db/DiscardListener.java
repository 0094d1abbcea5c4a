package io.defradb.db;

import java.util.List;
import java.util.function.Supplier;

/** Is told when a step of a query has read rows in vain. */
@FunctionalInterface
public interface DiscardListener {
  /**
   * Receives the report of one step.
   *
   * @param missingIndexes names the indexes that would have spared it the rows
   */
  void discarded(long rows, Supplier<List<String>> missingIndexes);
}
