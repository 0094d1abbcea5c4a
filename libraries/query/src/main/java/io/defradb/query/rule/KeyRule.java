package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.PlanNode;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * A query optimizer rule that replaces a collection scan with a point read when the filter requires
 * one value of each field of the declared key. The filter stays above it.
 */
final class KeyRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (node instanceof PlanNode.Filter filter
        && filter.source() instanceof PlanNode.Scan scan
        && scan.collection().identity().hasKey()
        && !scan.isDeletedShown()) {
      CollectionVersion collection = scan.collection();
      List<Integer> fields = collection.identity().key().stream().map(collection::indexOf).toList();
      List<ValueRange> ranges = new FilterRanges(filter.condition()).ofOrder(collection, fields, 1);
      if (ranges.size() == 1 && ranges.getFirst().isWholeKey()) {
        return new PlanNode.Filter(
            new PlanNode.KeyLookup(collection, ranges.getFirst().equalByName()),
            filter.condition());
      }
    }
    return node;
  }
}
