package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Ranges;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * A query optimizer rule that reads documents in the order of an index or of their DocIDs instead
 * of sorting them, so that a limit ends the read.
 */
final class IndexOrderRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (!(node instanceof PlanNode.Sort sort)) {
      return node;
    }
    RowSelection rows = RowSelection.of(sort);
    RowCondition condition = rows.condition();
    PlanNode.Scan scan = FilterRanges.scanOf(rows.input());
    if (scan == null || hasSimilarity(condition)) {
      return sort;
    }
    List<PlanNode.SortKey> keys = deciding(sort, new FilterRanges(condition).constantFields());
    if (keys.isEmpty()
        || (isField(keys.getFirst(), Expression.Field.DOC_ID) && !keys.getFirst().isDescending())) {
      return sort.source(); // every leaf with ranges is sorted by DocID
    }
    List<PlanNode.OrderedPart> parts = parts(scan, sort, condition);
    if (parts.isEmpty()) {
      return sort;
    }
    List<Integer> fields = parts.getFirst().range().fields();
    List<Ranges> alternatives =
        IndexRangeRule.choice(scan, condition, FilterRanges.RANGES_MAX).options().stream()
            .filter(it ->
                it.all().allMatch(range -> range.isWholeKey() || range.onlyDocId() != null)
                    || it.all()
                        .anyMatch(
                            range -> !range.fields().isEmpty() && !range.fields().equals(fields)))
            .toList();
    return new PlanNode.OrderedRange(
        scan.collection(), parts, new Ranges.Choice(alternatives), sort);
  }

  /**
   * Returns the parts of each alternative of an {@code _or} if all are narrower, or else those of
   * the whole condition.
   */
  private static List<PlanNode.OrderedPart> parts(
      PlanNode.Scan scan, PlanNode.Sort sort, RowCondition condition) {
    List<PlanNode.OrderedPart> whole = best(scan, sort, condition, FilterRanges.RANGES_MAX);
    List<RowCondition> all = Conjunction.parts(condition);
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i) instanceof RowCondition.Any any) {
        List<RowCondition> others = new ArrayList<>(all);
        others.remove(i);
        List<List<PlanNode.OrderedPart>> branches =
            Conjunction.branches(any, others).stream()
                .map(it -> ofBranch(scan, sort, it, FilterRanges.RANGES_MAX / any.parts().size()))
                .takeWhile(it ->
                    !it.isEmpty()
                        && it.getFirst().range().isRestricted()
                        && (whole.isEmpty()
                            || !it.getFirst().range().equals(whole.getFirst().range())))
                .toList();
        if (branches.size() == any.parts().size()
            && branches.stream().anyMatch(it -> !it.getFirst().descending().isEmpty())) {
          return branches.stream().flatMap(List::stream).toList();
        }
      }
    }
    return whole;
  }

  /**
   * An equality without an order is sorted in memory, such as the rest of a page's last value. It
   * also replaces a wider range that is sorted only by DocID, such as all children of a parent, or
   * only by the key that breaks the ties of a page.
   */
  private static List<PlanNode.OrderedPart> ofBranch(
      PlanNode.Scan scan, PlanNode.Sort sort, RowCondition condition, int max) {
    List<PlanNode.OrderedPart> ordered = best(scan, sort, condition, max);
    ValueRange range = ordered.isEmpty() ? null : ordered.getFirst().range();
    var filter = new FilterRanges(condition);
    int first = GroupHeadsRule.firstField(RowSelection.of(sort));
    boolean isTieIgnored =
        filter.constantFields().contains(first) && range != null && !requires(range, first);
    if (!isTieIgnored
        && range != null
        && range.isRestricted()
        && range.equal().size() < range.fields().size()) {
      return ordered;
    }
    int required = range == null ? 0 : range.equal().size();
    return filter.of(scan, 1).stream()
        .flatMap(List::stream)
        .filter(it -> isTieIgnored ? requires(it, first) : it.equal().size() > required)
        .max(Comparator.comparingInt(it -> it.equal().size()))
        .map(it -> List.of(new PlanNode.OrderedPart(it, List.of(), condition)))
        .orElse(range != null && range.isRestricted() ? ordered : List.of());
  }

  private static boolean requires(ValueRange range, int field) {
    return range.fields().subList(0, range.equal().size()).contains(field);
  }

  /** Returns the ranges of the order that has the most required values, and then the most keys. */
  private static List<PlanNode.OrderedPart> best(
      PlanNode.Scan scan, PlanNode.Sort sort, RowCondition condition, int max) {
    var filter = new FilterRanges(condition);
    Function<List<ValueRange>, List<Boolean>> directions =
        ranges -> {
          ValueRange range = ranges.getFirst();
          Set<Integer> constant = new HashSet<>(filter.constantFields());
          constant.addAll(range.fields().subList(0, range.equal().size()));
          return directions(range, deciding(sort, constant));
        };
    List<ValueRange> best =
        filter.of(scan, max).stream()
            .filter(it -> !it.isEmpty() && !directions.apply(it).isEmpty())
            .max(
                Comparator.comparingInt((List<ValueRange> it) -> it.getFirst().equal().size())
                    .thenComparingInt(it -> directions.apply(it).size()))
            .orElse(List.of());
    List<Boolean> descending = best.isEmpty() ? List.of() : directions.apply(best);
    // Long strings with the same beginning share a range, so each part tests its own values.
    return best.stream()
        .map(it ->
            new PlanNode.OrderedPart(
                it,
                descending,
                best.size() == 1
                    ? condition
                    : new RowCondition.All(
                        List.of(RowCondition.startingWith(it, it.equal()), condition))))
        .toList();
  }

  /**
   * Returns whether the condition compares vectors, which must also fail for rows after a limit.
   */
  private static boolean hasSimilarity(RowCondition condition) {
    return Conjunction.parts(condition).stream()
        .anyMatch(part ->
            part instanceof RowCondition.OnValue value
                && value.expression() instanceof Expression.DotProduct);
  }

  /** Returns the keys that decide the order, without constant and repeated fields. */
  private static List<PlanNode.SortKey> deciding(PlanNode.Sort sort, Set<Integer> constant) {
    Set<Integer> decided = new HashSet<>(constant);
    List<PlanNode.SortKey> keys = new ArrayList<>();
    for (PlanNode.SortKey key : sort.keysWithDocId()) {
      if (!(key.expression().origin() instanceof Expression.Field origin
          && decided.contains(origin.index()))) {
        keys.add(key);
      }
      if (key.expression() instanceof Expression.Field field) {
        decided.add(field.index());
      }
    }
    return keys;
  }

  /** Returns the directions of the first keys, as far as the range is sorted by their fields. */
  private static List<Boolean> directions(ValueRange range, List<PlanNode.SortKey> keys) {
    List<Integer> fields =
        new ArrayList<>(range.fields().subList(range.equal().size(), range.fields().size()));
    fields.add(Expression.Field.DOC_ID);
    List<Boolean> descending = new ArrayList<>();
    for (int i = 0;
        i < Math.min(fields.size(), keys.size()) && isField(keys.get(i), fields.get(i));
        i++) {
      descending.add(keys.get(i).isDescending());
    }
    return descending;
  }

  private static boolean isField(PlanNode.SortKey key, int index) {
    return key.expression() instanceof Expression.Field field && field.index() == index;
  }
}
