package io.defradb.query.operator;

import io.defradb.db.RangeReader;
import io.defradb.document.Value;
import io.defradb.query.plan.PlanNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that groups only the documents with the first values of an index. If a filter
 * leaves too few groups for the page, it continues with more values, and then with all documents.
 */
final class GroupPageOperator implements Operator {
  /** The number of values per wanted group in each attempt. */
  private static final List<Integer> VALUES_PER_GROUP = List.of(1, 16);

  private final PlanNode.GroupPage plan;
  private final ExecutionContext executionContext;
  private @Nullable Operator groups;
  private int attempts;
  private boolean isOfAll;
  private long returned;

  GroupPageOperator(PlanNode.GroupPage plan, ExecutionContext executionContext) {
    this.plan = plan;
    this.executionContext = executionContext;
  }

  @Override
  public @Nullable Row next() {
    Row row = groups == null ? null : groups.next();
    while (row == null && !isOfAll && returned < plan.page().limit()) {
      close();
      // The groups of an earlier attempt are the first groups of each later attempt.
      groups = new LimitOperator(attempt(), returned, Long.MAX_VALUE);
      row = groups.next();
    }
    returned += row == null ? 0 : 1;
    return row;
  }

  private Operator attempt() {
    RangeReader reader = executionContext.ranges(plan.range().collection()).open(plan.range());
    if (reader != null && attempts < VALUES_PER_GROUP.size()) {
      long count = plan.page().end() * VALUES_PER_GROUP.get(attempts++);
      List<Value> values = reader.firstValues(count, plan.isDescending());
      if (values.size() == count) {
        executionContext.noteRange(plan.range());
        return executionContext.operators().open(plan.planner().apply(values), new RootRow());
      }
    }
    isOfAll = true;
    return executionContext
        .operators()
        .fallBack(
            plan.fallback(),
            new RootRow(),
            reader == null ? SkippedRange.NOT_SORTED : SkippedRange.SLOWER);
  }

  @Override
  public void close() {
    if (groups != null) {
      groups.close();
      groups = null;
    }
  }
}
