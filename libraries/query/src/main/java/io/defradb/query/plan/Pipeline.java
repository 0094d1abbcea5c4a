package io.defradb.query.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A builder that stacks the filter, group, sort and limit nodes of a query plan on top of a leaf
 * node, such as a scan. Nodes are added in the order of the calls.
 */
final class Pipeline {
  private PlanNode rows;

  Pipeline(PlanNode leaf) {
    this.rows = leaf;
  }

  Pipeline filter(@Nullable RowCondition condition) {
    if (condition != null) {
      rows = new PlanNode.Filter(rows, condition);
    }
    return this;
  }

  Pipeline sort(List<PlanNode.SortKey> keys) {
    if (!keys.isEmpty()) {
      rows = new PlanNode.Sort(rows, keys, 0);
    }
    return this;
  }

  Pipeline limit(RowRange range) {
    if (!range.isAll()) {
      rows = new PlanNode.Limit(rows, range.offset(), range.limit());
    }
    return this;
  }

  PlanNode rows() {
    return rows;
  }
}
