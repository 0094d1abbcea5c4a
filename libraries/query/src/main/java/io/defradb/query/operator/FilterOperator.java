package io.defradb.query.operator;

import io.defradb.query.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/** The query operator that returns only those rows of its input that match a filter condition. */
final class FilterOperator implements Operator {
  private final Operator source;
  private final PlanNode.Filter plan;
  private final ExecutionContext executionContext;
  private long rejected;

  FilterOperator(Operator source, PlanNode.Filter plan, ExecutionContext executionContext) {
    this.source = source;
    this.plan = plan;
    this.executionContext = executionContext;
  }

  @Override
  public @Nullable Row next() {
    Row row = source.next();
    while (row != null && !executionContext.conditions().isMet(plan.condition(), row)) {
      rejected++;
      executionContext.discarded().count();
      row = source.next();
    }
    return row;
  }

  @Override
  public void close() {
    source.close();
    executionContext.discarded().report(plan, rejected);
  }
}
