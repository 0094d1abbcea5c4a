package io.defradb.query.plan;

import io.defradb.request.Filter;
import io.defradb.request.Order;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a dialect of the query language define the order of result rows that a query leaves
 * unspecified, by giving the planner extra sort keys. Rows that are equal by all keys are ordered
 * by DocID. The default methods add no keys.
 */
public interface RowOrder {
  RowOrder BY_DOC_ID = new RowOrder() {};

  /** Returns the keys to sort by after the requested {@code order}. */
  default List<PlanNode.SortKey> keys(
      CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    return List.of();
  }

  /** Returns the keys to sort by before rows are grouped. */
  default List<PlanNode.SortKey> ofGroups(
      CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    return List.of();
  }

  /** Returns whether rows are read in the requested {@code order}, before computed values exist. */
  default boolean isGiven(
      CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    return false;
  }
}
