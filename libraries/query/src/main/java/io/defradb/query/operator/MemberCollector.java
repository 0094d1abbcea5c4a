package io.defradb.query.operator;

import io.defradb.document.Value;
import io.defradb.query.aggregate.Accumulator;
import io.defradb.query.aggregate.AggregateFunctions;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowRange;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Receives the members of one group that pass the filter of one use. It keeps the members that the
 * group lists or must sort, and aggregates all other members as they arrive.
 */
final class MemberCollector implements AutoCloseable {
  private final GroupRow group;
  private final PlanNode.MemberUse use;
  private final Evaluator evaluator;
  private final RowComparator order;
  private final @Nullable TopRows kept;
  private @Nullable Accumulator accumulator;
  private @Nullable Expression value;
  private List<AggregateTarget> laterTargets = List.of();
  private long count;

  MemberCollector(GroupRow group, PlanNode.MemberUse use, ExecutionContext executionContext) {
    this.group = group;
    this.use = use;
    this.evaluator = executionContext.evaluator();
    this.order = new RowComparator(use.members().keys(), executionContext);
    Expression.Aggregated aggregate = use.aggregate();
    this.kept =
        aggregate == null || isSorted()
            ? new TopRows(order, use.members().range().end(), executionContext.budget())
            : null;
    if (aggregate != null) {
      begin(aggregate);
    }
  }

  private boolean isSorted() {
    return !use.members().keys().isEmpty();
  }

  /** Adds the targets before the members, because a sum of floats depends on its order. */
  private void begin(Expression.Aggregated aggregate) {
    Accumulator started =
        AggregateFunctions.byName(aggregate.function()).start(aggregate.valueKind());
    List<AggregateTarget> targets = aggregate.targets();
    int i = 0;
    while (!targets.get(i).isOfMembers()) {
      evaluator.add(targets.get(i++), group, started);
    }
    value = ((AggregateTarget.Rows) targets.get(i)).value();
    laterTargets = List.copyOf(targets.subList(i + 1, targets.size()));
    accumulator = started;
  }

  void add(Row member) {
    long position = count++;
    RowRange range = use.members().range();
    if (!isSorted() && (position < range.offset() || position >= range.end())) {
      return;
    }
    if (kept == null) {
      aggregate(member);
    } else {
      kept.add(order.entry(member, position));
    }
  }

  private void aggregate(Row member) {
    Objects.requireNonNull(accumulator)
        .add(value == null ? Value.NULL : evaluator.evaluate(value, member));
  }

  /** Stores the result in the group. */
  void finish() {
    List<Row> members =
        kept == null
            ? List.of()
            : kept.sorted().stream()
                .skip(isSorted() ? use.members().range().offset() : 0)
                .map(it -> it.row)
                .toList();
    Accumulator total = accumulator;
    if (total == null) {
      group.assign(use.slot(), members);
    } else {
      members.forEach(this::aggregate);
      laterTargets.forEach(it -> evaluator.add(it, group, total));
      group.fill(use.slot(), total.result());
    }
  }

  @Override
  public void close() {
    if (kept != null) {
      kept.close();
    }
  }
}
