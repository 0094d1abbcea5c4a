package io.defradb.query.plan;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.filter.ComparisonRules;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Page;
import io.defradb.schema.CollectionVersion;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * A strategy interface through which a dialect of the query language changes how the planner
 * interprets row order, pagination and grouping. The default methods implement the plain semantics:
 * rows without an order come by DocID, and each group selects its own members. A dialect overrides
 * the methods in which it differs. They are called when a request is planned, not for each row.
 */
public interface Semantics {
  Semantics PLAIN = new Semantics() {};

  /**
   * Returns the order of rows where the request leaves it open.
   *
   * @param conditions compiles a filter on a collection
   */
  default RowOrder order(
      Relations relations,
      FieldResolver fields,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions) {
    return RowOrder.BY_DOC_ID;
  }

  /**
   * Returns the rows that a limit and an offset select.
   *
   * @throws DefraException INVALID_REQUEST when they select no range
   */
  default RowRange range(Page page) {
    long offset = Objects.requireNonNullElse(page.offset(), 0L);
    long limit = Objects.requireNonNullElse(page.limit(), Long.MAX_VALUE);
    if (offset < 0 || limit < 0) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "limit and offset must not be negative: leave them out to select all rows",
          offset < 0 ? "Offset" : "Limit",
          offset < 0 ? offset : limit);
    }
    return new RowRange(offset, limit);
  }

  /**
   * Returns whether the members of all groups are selected together and then assigned to their
   * groups, which also decides the order of the groups. Otherwise each group selects its members.
   */
  default boolean areGroupsSelectedTogether() {
    return false;
  }

  /** Returns which commits of a changed document a mutation returns, counted from the newest. */
  default RowRange returnedCommits(Mutation mutation) {
    return RowRange.ALL;
  }

  /** Returns the rules for the operands of comparisons. */
  default ComparisonRules comparisons() {
    return ComparisonRules.PLAIN;
  }
}
