package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;

/**
 * A query optimizer rule that reads a range instead of the collection when the filter bounds the
 * DocID or the first fields of an index. The filter stays above the range.
 */
final class IndexRangeRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (!(node instanceof PlanNode.Filter filter)
        || !(filter.source() instanceof PlanNode.Scan
            || filter.source() instanceof PlanNode.IndexLookup)) {
      return node;
    }
    List<ValueRange> ranges = new ArrayList<>();
    boolean isNarrower = false;
    for (ValueRange range : new FilterRanges(filter.condition()).of(filter.source())) {
      if (range.isRestricted()) {
        ranges.add(range);
        isNarrower |=
            filter.source() instanceof PlanNode.Scan
                || range.equal().size() != 1
                || range.next().isBounded();
      }
    }
    return isNarrower
        ? new PlanNode.Filter(new PlanNode.IndexRange(ranges, filter.source()), filter.condition())
        : node;
  }
}
