package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.db.ValueRange.Bound;
import io.defradb.db.ValueRange.Bounds;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.LikePattern;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.request.Filter.Condition;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives from a filter the range of each index that contains all matching documents. Operands of
 * another type, which {@code _alias} allows, are left to the filter.
 */
final class FilterRanges {
  /**
   * The number of ranges into which the lists and alternatives of a filter may expand, per index.
   */
  static final int RANGES_MAX = 32_768;

  private static final Bound ABOVE_NULL = new Bound(Value.NULL, false);

  /** The bounds that only require a field to be set. */
  static final Bounds SET = new Bounds(ABOVE_NULL, null);

  private final Map<Integer, List<Value>> equal = new TreeMap<>();
  private final Map<Integer, Bound> low = new HashMap<>();
  private final Map<Integer, Bound> high = new HashMap<>();

  FilterRanges(RowCondition condition) {
    for (RowCondition part : Conjunction.parts(condition)) {
      RowCondition tested = part instanceof RowCondition.Not not ? not.part() : part;
      if (tested instanceof RowCondition.OnValue value
          && value.expression() instanceof Expression.Field field
          && value.path().isEmpty()) {
        if (part instanceof RowCondition.OnValue) {
          add(field, value.written());
        } else if (value.written() instanceof Condition.Compare compare
            && compare.operator().equals("_eq")
            && compare.operand().isNull()) {
          narrow(low, 1, field, ABOVE_NULL);
        }
      }
    }
  }

  private void add(Expression.Field field, Condition condition) {
    switch (condition) {
      case Condition.All(var parts) -> parts.forEach(part -> add(field, part));
      case Condition.Compare(String operator, Value operand) when operator.equals("_in") -> {
        if (operand instanceof Value.Items(var items)
            && items.stream().allMatch(it -> ValueRange.isSortable(field.valueKind(), it))) {
          var distinct = new TreeSet<Value>(ValueOrder.of(field.valueKind()));
          distinct.addAll(items);
          allow(field, List.copyOf(distinct));
        }
      }
      case Condition.Compare(String operator, Value operand)
          when ValueRange.isSortable(field.valueKind(), operand) ->
          add(field, operator, operand);
      default -> {}
    }
  }

  private void add(Expression.Field field, String operator, Value operand) {
    switch (operator) {
      case "_eq" -> allow(field, List.of(operand));
      case "_gt", "_ge" -> narrow(low, 1, field, new Bound(operand, operator.equals("_ge")));
      case "_lt", "_le" -> {
        narrow(high, -1, field, new Bound(operand, operator.equals("_le")));
        if (!operand.isNull()) {
          narrow(low, 1, field, ABOVE_NULL);
        }
      }
      case "_ne" -> {
        if (operand.isNull()) {
          narrow(low, 1, field, ABOVE_NULL);
        }
      }
      case "_like" -> {
        if (field.valueKind() == FieldKind.STRING
            && operand instanceof Value.Text(String pattern)) {
          requirePrefix(field, new LikePattern(pattern).prefix());
        }
      }
      default -> {}
    }
  }

  private void requirePrefix(Expression.Field field, String prefix) {
    if (prefix.isEmpty()) {
      return;
    }
    add(field, new Condition.Compare("_ge", new Value.Text(prefix)));
    int last = prefix.codePointBefore(prefix.length());
    if (last < Character.MAX_CODE_POINT) {
      String start = prefix.substring(0, prefix.length() - Character.charCount(last));
      add(
          field,
          new Condition.Compare("_lt", new Value.Text(start + Character.toString(last + 1))));
    }
  }

  private void allow(Expression.Field field, List<Value> values) {
    equal.merge(
        field.index(),
        values,
        (old, given) -> {
          var allowed = new TreeSet<Value>(ValueOrder.of(field.valueKind()));
          allowed.addAll(old);
          return given.stream().filter(allowed::contains).toList();
        });
  }

  /** Keeps the greater bound if {@code sign} is 1, and the lesser bound if it is -1. */
  private static void narrow(
      Map<Integer, Bound> bounds, int sign, Expression.Field field, Bound bound) {
    Bound known = bounds.get(field.index());
    if (known == null
        || Integer.signum(ValueOrder.of(field.valueKind()).compare(bound.value(), known.value()))
            == sign) {
      bounds.put(field.index(), bound);
    }
  }

  /** Returns the fields in which all matching documents are equal. */
  Set<Integer> constantFields() {
    return equal.entrySet().stream()
        .filter(it -> it.getValue().size() == 1)
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the fields that must have one of some values. */
  Set<Integer> listedFields() {
    return equal.keySet();
  }

  /** Returns the fields that have a bound other than being set. */
  List<Integer> boundedFields() {
    return low.keySet().stream().filter(it -> !bounds(it).equals(SET)).toList();
  }

  /** Returns the scan whose ranges can replace a leaf, or {@code null}. */
  static PlanNode.@Nullable Scan scanOf(PlanNode leaf) {
    return switch (leaf) {
      case PlanNode.Scan scan -> scan;
      case PlanNode.IndexRange range -> scanOf(range.fallback());
      case PlanNode.IndexLookup(var collection, var index, _) when !index.isUnique() ->
          new PlanNode.Scan(collection, false);
      default -> null;
    };
  }

  /**
   * Returns for the order of DocIDs, and for each other order, at most {@code max} ranges that
   * contain all matches.
   */
  List<List<ValueRange>> of(PlanNode.Scan scan, int max) {
    List<List<ValueRange>> byOrder = new ArrayList<>(List.of(ofDocIds(scan, max)));
    if (!scan.isDeletedShown()) {
      ValueRange.ordersOf(scan.collection())
          .forEach(it -> byOrder.add(ofOrder(scan.collection(), it, max)));
    }
    return byOrder;
  }

  private List<ValueRange> ofDocIds(PlanNode.Scan scan, int max) {
    List<Value> docIds = equal.get(Expression.Field.DOC_ID);
    Stream<Bounds> bounds =
        docIds == null || docIds.size() > max
            ? Stream.of(bounds(Expression.Field.DOC_ID))
            : docIds.stream().map(it -> new Bounds(new Bound(it, true), new Bound(it, true)));
    return bounds
        .map(it ->
            new ValueRange(
                scan.collection(), List.of(), List.of(), Bounds.NONE, it, scan.isDeletedShown()))
        .toList();
  }

  List<ValueRange> ofOrder(CollectionVersion collection, List<Integer> fields, int max) {
    List<List<Value>> prefixes = List.of(List.of());
    int length = 0;
    for (; length < fields.size(); length++) {
      List<Value> values = equal.get(fields.get(length));
      if (values == null || (long) values.size() * prefixes.size() > max) {
        break;
      }
      prefixes =
          prefixes.stream()
              .flatMap(prefix ->
                  values.stream().map(it -> Stream.concat(prefix.stream(), Stream.of(it)).toList()))
              .toList();
    }
    Bounds next = length < fields.size() ? bounds(fields.get(length)) : Bounds.NONE;
    Bounds docIds = bounds(Expression.Field.DOC_ID);
    return prefixes.stream()
        .map(it -> new ValueRange(collection, fields, it, next, docIds, false))
        .toList();
  }

  private Bounds bounds(int field) {
    return new Bounds(low.get(field), high.get(field));
  }
}
