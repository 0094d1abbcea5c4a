package io.defradb.query.operator;

import io.defradb.query.plan.PlanNode;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/** The query operator that reads the stored rows of a materialized view, as of its last refresh. */
final class MaterializedViewOperator implements Operator {
  private final CollectionVersion view;
  private final MaterializedViewRows.Walk rows;

  MaterializedViewOperator(ExecutionContext executionContext, PlanNode.MaterializedView plan) {
    this.view = plan.view();
    this.rows = executionContext.materializedRows(view).new Walk();
  }

  @Override
  public @Nullable Row next() {
    byte[] json = rows.next();
    return json == null ? null : new ViewRow(view, ViewValues.read(json), json.length);
  }

  @Override
  public void close() {}
}
