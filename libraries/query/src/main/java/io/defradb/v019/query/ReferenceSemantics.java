package io.defradb.v019.query;

import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.Relations;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowOrder;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.Semantics;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Page;
import io.defradb.schema.CollectionVersion;
import java.util.function.BiFunction;

/**
 * Makes the query planner interpret row order, pagination and grouping as the Go implementation of
 * DefraDB (v0.19) does, so that queries return the same results.
 */
public final class ReferenceSemantics implements Semantics {
  private final ComparisonRules comparisons = new OperandTypes();

  @Override
  public RowOrder order(
      Relations relations,
      FieldResolver fields,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions) {
    return new IndexOrder(relations, fields, conditions, comparisons);
  }

  /** Returns the rows of a page. A limit of 0 means no limit. */
  @Override
  public RowRange range(Page page) {
    boolean isUnlimited = page.limit() != null && page.limit() == 0;
    return Semantics.PLAIN.range(isUnlimited ? new Page(null, page.offset()) : page);
  }

  @Override
  public boolean areGroupsSelectedTogether() {
    return true;
  }

  /** Returns all commits after a create, its own for an update, all but its own for a delete. */
  @Override
  public RowRange returnedCommits(Mutation mutation) {
    if (mutation instanceof Mutation.Create) {
      return RowRange.ALL;
    }
    return mutation instanceof Mutation.Delete
        ? new RowRange(1, Long.MAX_VALUE)
        : new RowRange(0, 1);
  }

  @Override
  public ComparisonRules comparisons() {
    return comparisons;
  }
}
