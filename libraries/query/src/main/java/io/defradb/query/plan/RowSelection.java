package io.defradb.query.plan;

import io.defradb.db.ValueRange;
import io.defradb.query.aggregate.AggregateFunctions;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The filters, the sort and the limit at the top of a plan, as one value.
 *
 * @param input the node below them
 * @param conditions in the order in which they are tested
 */
public record RowSelection(
    PlanNode input, List<RowCondition> conditions, List<PlanNode.SortKey> keys, RowRange range) {
  /** Takes a plan apart. */
  public static RowSelection of(PlanNode plan) {
    PlanNode node = plan;
    RowRange range = RowRange.ALL;
    List<PlanNode.SortKey> keys = List.of();
    List<RowCondition> conditions = new ArrayList<>();
    if (node instanceof PlanNode.Limit limit) {
      range = new RowRange(limit.offset(), limit.limit());
      node = limit.source();
    }
    if (node instanceof PlanNode.Sort sort) {
      keys = sort.keys();
      node = sort.source();
    }
    while (node instanceof PlanNode.Filter filter) {
      conditions.addFirst(filter.condition());
      node = filter.source();
    }
    return new RowSelection(node, List.copyOf(conditions), keys, range);
  }

  public RowCondition condition() {
    return new RowCondition.All(conditions);
  }

  /** Returns this selection of the rows of another selection, which has no limit. */
  public RowSelection over(RowSelection source) {
    return new RowSelection(
        source.input,
        Stream.concat(source.conditions.stream(), conditions.stream()).toList(),
        Stream.concat(keys.stream(), source.keys.stream()).toList(),
        range);
  }

  /** Returns a copy that tests a further condition first. */
  public RowSelection where(RowCondition first) {
    return over(new RowSelection(input, List.of(first), List.of(), RowRange.ALL));
  }

  public RowSelection limitedTo(RowRange other) {
    return new RowSelection(input, conditions, keys, other);
  }

  /** Returns a copy that sorts equal documents by DocID, in whichever order they arrive. */
  public RowSelection withoutTies() {
    return new RowSelection(
        input, conditions, new PlanNode.Sort(input, keys, 0).keysWithDocId(), range);
  }

  /**
   * Selects the document with the greatest or least value. Equal values can differ in their time
   * zones: {@code _max} returns the first of these rows, and {@code _min} the last.
   */
  public RowSelection extreme(Expression.Field field, boolean isMax) {
    var isSet =
        new RowCondition.OnValue(
            field,
            List.of(),
            value -> AggregateFunctions.isInput(field.valueKind(), value),
            AggregatePlanner.IS_SET);
    List<PlanNode.SortKey> order = new ArrayList<>(List.of(new PlanNode.SortKey(field, isMax)));
    if (field.isExactField() && input instanceof PlanNode.Scan scan) {
      // Any of the equal values will do, so the rest of an index can tell their documents apart.
      for (int next : fieldsAfter(field.index(), scan.collection())) {
        order.add(new PlanNode.SortKey(Expression.Field.of(scan.collection(), next), isMax));
      }
    }
    for (PlanNode.SortKey key : withoutTies().keys) {
      order.add(new PlanNode.SortKey(key.expression(), key.isDescending() == isMax));
    }
    return new RowSelection(input, where(isSet).conditions, order, RowRange.FIRST);
  }

  /** Returns the shortest rest of an order after a field. The end of the key has no ties. */
  private static List<Integer> fieldsAfter(int field, CollectionVersion collection) {
    List<Integer> key = collection.identity().key().stream().map(collection::indexOf).toList();
    return ValueRange.ordersOf(collection).stream()
        .filter(
            it -> it.contains(field) && !(it.equals(key) && key.indexOf(field) == key.size() - 1))
        .map(it -> it.subList(it.indexOf(field) + 1, it.size()))
        .min(Comparator.comparingInt(List::size))
        .orElse(List.of());
  }

  /** Puts the plan together. */
  public PlanNode plan() {
    return new Pipeline(input)
        .filter(conditions.isEmpty() ? null : condition())
        .sort(keys)
        .limit(range)
        .rows();
  }
}
