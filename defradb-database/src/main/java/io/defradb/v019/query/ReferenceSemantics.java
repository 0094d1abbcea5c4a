package io.defradb.v019.query;

import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.PagedList;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.Relations;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowOrder;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.Semantics;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Page;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the query planner interpret filters, row order, pagination and grouping as the Go
 * implementation of DefraDB (v0.19) does, so that queries return the same results.
 */
public final class ReferenceSemantics implements Semantics {
  private final ComparisonRules comparisons = new OperandTypes();

  @Override
  public @Nullable Filter filter(CollectionVersion collection, Select select, Relations relations) {
    return new EffectiveFilter(relations).of(collection, select);
  }

  @Override
  public @Nullable Filter filterOfRelated(Relation relation, @Nullable Filter written) {
    return EffectiveFilter.ofRelated(relation, written);
  }

  @Override
  public boolean areUnselectedIgnored() {
    return true;
  }

  @Override
  public RowOrder order(
      Relations relations,
      FieldResolver fields,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions) {
    return new IndexOrder(relations, fields, conditions, comparisons);
  }

  @Override
  public RowRange range(Page page, PagedList list) {
    return UnsignedPages.range(page, list);
  }

  @Override
  public @Nullable Set<String> groupingFields(CollectionVersion collection, Select select) {
    return GroupFields.of(collection, select);
  }

  @Override
  public boolean areGroupsSelectedTogether() {
    return true;
  }

  /**
   * Returns whether rows are sorted; an index with the requested order makes a sort unnecessary.
   */
  @Override
  public boolean areGroupsUnlimited(CollectionVersion collection, Select select) {
    if (select.order().isEmpty()) {
      return false;
    }
    String first = select.order().get(0).path().get(0);
    return collection.indexes().stream().noneMatch(it -> it.fields().get(0).name().equals(first));
  }

  @Override
  public Optional<Select> aggregatedSelection(
      Aggregate aggregate, Aggregate.Target target, List<Selection> siblings) {
    AggregatedSelection.requireNamedRelations(aggregate, target, siblings);
    return AggregatedSelection.of(aggregate, target, siblings);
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
