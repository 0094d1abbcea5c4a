package io.defradb.query.operator;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.aggregate.Accumulator;
import io.defradb.query.aggregate.AggregateFunctions;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import io.defradb.query.rule.PlanRules;
import io.defradb.schema.IndexDescription;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Computes aggregates over the lists of a relation for all parents in one pass, once the look-ups
 * of single parents have cost about as much. Aggregates that need a scan share it. Both ways read
 * by DocID, so sums of floats are equal.
 */
final class RelatedTotals {
  /** The number of documents that are looked up before any cost is estimated. */
  private static final int LOOKUPS_MIN = 500;

  /** The pass begins when the look-ups have read this part of its documents. */
  private static final int PART = 16;

  private static final long TOTAL_BYTES = 2 * MemoryBudget.KEY_BYTES;

  private final ExecutionContext executionContext;
  private final Map<Expression.Aggregated, Optional<Total>> totals = new IdentityHashMap<>();

  /** One aggregate over all matching documents of a list. */
  private static final class Total {
    private final Expression.Aggregated aggregate;
    private final Relation relation;
    private final RowCondition condition;
    private final @Nullable Expression value;
    private final Map<Value, Accumulator> byParent = new HashMap<>();
    private long lookups;
    private long lookupsMax = LOOKUPS_MIN;
    private boolean isComplete;

    Total(
        Expression.Aggregated aggregate,
        Relation relation,
        RowCondition condition,
        @Nullable Expression value) {
      this.aggregate = aggregate;
      this.relation = relation;
      this.condition = condition;
      this.value = value;
    }

    Accumulator start() {
      return AggregateFunctions.byName(aggregate.function()).start(aggregate.valueKind());
    }
  }

  RelatedTotals(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  /** Returns the aggregate of a row, or {@code null} if the caller must compute it. */
  @Nullable Value find(Expression.Aggregated aggregate, Row row) {
    Total total = totals.computeIfAbsent(aggregate, this::of).orElse(null);
    if (total == null) {
      return null;
    }
    if (total.lookups > total.lookupsMax) {
      reconsider(total);
    }
    return total.isComplete
        ? total.byParent.getOrDefault(row.value(Expression.Field.DOC_ID), total.start()).result()
        : null;
  }

  /** Counts the documents that the caller has read for one row. */
  void noteRead(Expression.Aggregated aggregate, long documents) {
    totals.getOrDefault(aggregate, Optional.empty()).ifPresent(it -> it.lookups += documents);
  }

  /** Leaves out decimals, because a value of another parent could fail the request. */
  private Optional<Total> of(Expression.Aggregated aggregate) {
    if (aggregate.targets().size() != 1
        || aggregate.valueKind() == FieldKind.DECIMAL
        || !(aggregate.targets().getFirst() instanceof AggregateTarget.Rows target)) {
      return Optional.empty();
    }
    RowSelection list =
        RowSelection.of(
            target.rows() instanceof PlanNode.RelatedRange range
                ? range.fallback()
                : target.rows());
    if (!(list.input() instanceof PlanNode.Related related)
        || !list.keys().isEmpty()
        || !list.range().isAll()) {
      return Optional.empty();
    }
    Relation relation = related.relation();
    Expression value = target.value();
    IndexDescription index = relation.keyIndexDescription();
    boolean isOrderKept =
        index == null
            || index.fields().size() == 1
            || value == null
            || value.valueKind() == FieldKind.INT;
    Analysis analysis = executionContext.analysis();
    return isOrderKept
            && (value == null || value instanceof Expression.Field)
            && !relation.isEmbedded()
            && executionContext.related().isLookup(relation)
            && (analysis == null || !analysis.canHideDocuments(relation.target()))
        ? Optional.of(new Total(aggregate, relation, list.condition(), value))
        : Optional.empty();
  }

  private void reconsider(Total total) {
    var scan = new PlanNode.Scan(total.relation.target(), false);
    PlanNode matching = PlanRules.rewrite(new PlanNode.Filter(scan, total.condition));
    long cost = executionContext.costs().of(matching);
    long all = executionContext.costs().of(scan);
    total.lookupsMax = Math.min(cost, all / PART);
    if (total.lookups > total.lookupsMax && cost < all / PART) {
      compute(matching, List.of(total));
    } else if (total.lookups > total.lookupsMax) {
      compute(
          scan,
          totals.values().stream()
              .flatMap(Optional::stream)
              .filter(it -> it.relation.equals(total.relation) && it.lookupsMax < Long.MAX_VALUE)
              .toList());
    }
  }

  /** Gives up if the totals would take half of the remaining memory. */
  private void compute(PlanNode source, List<Total> shared) {
    shared.forEach(it -> it.lookupsMax = Long.MAX_VALUE);
    long countMax = 2 * executionContext.budget().documentsLeft();
    long count = 0;
    try (Operator rows = executionContext.operators().open(source, new RootRow())) {
      for (Row row = rows.next(); row != null; row = rows.next()) {
        Value parent = row.value(shared.getFirst().relation.keyIndex());
        for (Total total : shared) {
          count += add(total, parent, row) ? 1 : 0;
        }
        if (count > countMax) {
          shared.forEach(it -> it.byParent.clear());
          executionContext.budget().giveBack(count * TOTAL_BYTES);
          return;
        }
      }
    }
    shared.forEach(it -> it.isComplete = true);
  }

  /** Adds a row if it matches, and returns whether it is the first row of its parent. */
  private boolean add(Total total, Value parent, Row row) {
    if (!executionContext.conditions().isMet(total.condition, row)) {
      return false;
    }
    int parents = total.byParent.size();
    total
        .byParent
        .computeIfAbsent(
            parent,
            _ -> {
              executionContext.budget().take(TOTAL_BYTES);
              return total.start();
            })
        .add(
            total.value == null
                ? Value.NULL
                : executionContext.evaluator().evaluate(total.value, row));
    return total.byParent.size() > parents;
  }
}
