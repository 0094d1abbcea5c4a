package io.defradb.query.operator;

import io.defradb.document.JsonWriter;
import io.defradb.lens.ItemSource;
import io.defradb.lens.LensConfig;
import io.defradb.query.plan.PlanNode;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that computes the rows of a database view by running the view's query and
 * applying its optional transform.
 */
final class ViewOperator implements Operator {
  private final ExecutionContext executionContext;
  private final PlanNode.View plan;
  private final Operator source;
  private final ItemSource items;
  private final JsonWriter json = new JsonWriter();

  ViewOperator(ExecutionContext executionContext, PlanNode.View plan) {
    this.executionContext = executionContext;
    this.plan = plan;
    String transform =
        plan.view().query().map(CollectionVersion.Source.Query::transformJson).orElse(null);
    this.items =
        transform == null
            ? this::sourceJson
            : executionContext.lenses().open(LensConfig.parse(transform), this::sourceJson);
    // Open this last, because it would leak if opening the transform failed.
    this.source = executionContext.operators().open(plan.source().rows(), new RootRow());
  }

  @Override
  public @Nullable Row next() {
    byte[] row = nextJson();
    return row == null ? null : new ViewRow(plan.view(), ViewValues.read(row), row.length);
  }

  /** Returns the next row as JSON, or null after the last one. */
  byte @Nullable [] nextJson() {
    return items.next();
  }

  private byte @Nullable [] sourceJson() {
    Row row = source.next();
    if (row == null) {
      return null;
    }
    json.reset();
    executionContext.writer().write(plan.source().outputs(), row, json);
    executionContext.checkAnswer(json);
    return json.toBytes();
  }

  @Override
  public void close() {
    source.close();
  }
}
