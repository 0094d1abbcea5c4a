package io.defradb.query.operator;

import io.defradb.query.plan.PlanNode;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that sorts its input rows with a stable in-memory sort. It does so on the
 * first call of {@code next}. If the plan needs only the first rows, it stores no more than these.
 */
final class SortOperator implements Operator {
  private final Operator source;
  private final PlanNode.Sort plan;
  private final DiscardedRows discarded;
  private final RowComparator order;
  private final TopRows rows;
  private @Nullable Iterator<RowComparator.Entry> sorted;
  private long wasted;

  SortOperator(Operator source, PlanNode.Sort plan, ExecutionContext executionContext) {
    this.source = source;
    this.plan = plan;
    this.discarded = executionContext.discarded();
    this.order = new RowComparator(plan.keys(), executionContext);
    this.rows = TopRows.of(plan, order, executionContext.budget());
  }

  @Override
  public @Nullable Row next() {
    if (sorted == null) {
      long before = discarded.total();
      long position = 0;
      for (Row row = source.next(); row != null; row = source.next()) {
        rows.add(order.entry(row, position++));
        wasted = plan.rowsWanted() > 0 ? position - plan.rowsWanted() : 0;
      }
      wasted = Math.max(0, wasted) + discarded.total() - before;
      sorted = rows.sorted().iterator();
    }
    return sorted.hasNext() ? sorted.next().row : null;
  }

  @Override
  public void close() {
    rows.close();
    source.close();
    discarded.report(plan, wasted);
  }
}
