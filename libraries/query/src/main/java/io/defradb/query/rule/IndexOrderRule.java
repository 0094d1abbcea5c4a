package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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
    return sort.source() instanceof PlanNode.Filter filter
        ? ordered(sort, filter.condition(), filter.source())
        : ordered(sort, RowCondition.ANYTHING, sort.source());
  }

  private static PlanNode ordered(PlanNode.Sort sort, RowCondition condition, PlanNode leaf) {
    var filter = new FilterRanges(condition);
    List<ValueRange> ranges = filter.of(leaf);
    if (ranges.isEmpty() || hasSimilarity(condition)) {
      return sort;
    }
    List<PlanNode.SortKey> keys = deciding(sort, filter.constantFields());
    if (keys.isEmpty()
        || (isField(keys.get(0), Expression.Field.DOC_ID) && !keys.get(0).isDescending())) {
      return sort.source(); // every leaf with ranges is sorted by DocID
    }
    ValueRange best =
        ranges.stream()
            .filter(range -> !directions(range, keys).isEmpty())
            .max(
                Comparator.comparingInt((ValueRange range) -> range.equal().size())
                    .thenComparingInt(range -> directions(range, keys).size()))
            .orElse(null);
    if (best == null) {
      return sort;
    }
    List<ValueRange> alternatives =
        ranges.stream()
            .filter(
                it ->
                    it.isRestricted()
                        && !it.fields().isEmpty()
                        && !it.fields().equals(best.fields()))
            .toList();
    return new PlanNode.OrderedRange(best, directions(best, keys), condition, alternatives, sort);
  }

  /**
   * Returns whether the condition compares vectors, which must also fail for rows after a limit.
   */
  private static boolean hasSimilarity(RowCondition condition) {
    return Conjunction.parts(condition).stream()
        .anyMatch(
            part ->
                part instanceof RowCondition.OnValue value
                    && value.expression() instanceof Expression.DotProduct);
  }

  /** Returns the keys that decide the order, without constant and repeated fields. */
  private static List<PlanNode.SortKey> deciding(PlanNode.Sort sort, Set<Integer> constant) {
    Set<Integer> decided = new HashSet<>(constant);
    List<PlanNode.SortKey> keys = new ArrayList<>();
    for (PlanNode.SortKey key : sort.keysWithDocId()) {
      if (!(key.expression() instanceof Expression.Field field) || decided.add(field.index())) {
        keys.add(key);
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
