package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Ranges;
import io.defradb.query.plan.RowCondition;
import java.util.ArrayList;
import java.util.List;

/**
 * A query optimizer rule that reads ranges instead of the collection when the filter restricts the
 * DocID, a link, or the first fields of an index or of the key. The filter stays above the ranges.
 */
final class IndexRangeRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (!(node instanceof PlanNode.Filter filter)) {
      return node;
    }
    PlanNode.Scan scan = FilterRanges.scanOf(filter.source());
    if (scan == null) {
      return node;
    }
    Ranges.Choice ranges = choice(scan, filter.condition(), FilterRanges.RANGES_MAX);
    boolean isNarrower =
        filter.source() instanceof PlanNode.IndexLookup lookup
            ? ranges.options().contains(new Ranges.Union(List.of()))
                || ranges
                    .all()
                    .anyMatch(it -> !it.equal().equals(lookup.values()) || it.next().isBounded())
            : !ranges.options().isEmpty();
    return isNarrower
        ? new PlanNode.Filter(
            new PlanNode.IndexRange(scan.collection(), ranges, filter.source()), filter.condition())
        : node;
  }

  /** Returns the ways to find all matches of a condition without a scan. */
  static Ranges.Choice choice(PlanNode.Scan scan, RowCondition condition, int max) {
    List<Ranges> options = new ArrayList<>();
    for (List<ValueRange> ranges : new FilterRanges(condition).of(scan, max)) {
      if (ranges.stream().allMatch(ValueRange::isRestricted)) {
        boolean isPoints = ranges.isEmpty() || ranges.getFirst().isWholeKey();
        options.add(
            isPoints ? 0 : options.size(),
            new Ranges.Union(ranges.stream().<Ranges>map(Ranges.One::new).toList()));
      }
    }
    List<Ranges> common = List.copyOf(options);
    List<RowCondition> parts = Conjunction.parts(condition);
    List<RowCondition> plain = Conjunction.plainParts(condition);
    int share = max / Math.max(1, parts.size() - plain.size());
    for (RowCondition part : parts) {
      if (part instanceof RowCondition.Any any && any.parts().size() <= share) {
        List<Ranges.Choice> branches =
            Conjunction.branches(any, plain).stream()
                .map(it -> choice(scan, it, share / any.parts().size()))
                .toList();
        if (branches.stream().noneMatch(it -> common.containsAll(it.options()))) {
          options.add(new Ranges.Union(List.copyOf(branches)));
        }
      }
    }
    return new Ranges.Choice(options);
  }
}
