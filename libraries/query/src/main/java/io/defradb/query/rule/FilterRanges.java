package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.db.ValueRange.Bound;
import io.defradb.db.ValueRange.Bounds;
import io.defradb.document.Value;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.request.Filter.Condition;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Derives from a filter the range of each index that contains all matching documents. Operands of
 * another type, which {@code _alias} allows, are left to the filter.
 */
final class FilterRanges {
  private static final Bound ABOVE_NULL = new Bound(Value.NULL, false);

  private final Map<Integer, Value> equal = new HashMap<>();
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
    if (condition instanceof Condition.All all) {
      all.parts().forEach(part -> add(field, part));
    } else if (condition instanceof Condition.Compare compare
        && ValueRange.isSortable(field.valueKind(), compare.operand())) {
      Value operand = compare.operand();
      String operator = compare.operator();
      switch (operator) {
        case "_eq" -> equal.put(field.index(), operand);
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
        default -> {}
      }
    }
  }

  /** Keeps the greater bound if {@code sign} is 1, and the lesser bound if it is -1. */
  private static void narrow(
      Map<Integer, Bound> bounds, int sign, Expression.Field field, Bound bound) {
    Bound known = bounds.get(field.index());
    if (known == null
        || sign * ValueOrder.of(field.valueKind()).compare(bound.value(), known.value()) > 0) {
      bounds.put(field.index(), bound);
    }
  }

  /** Returns the fields in which all matching documents are equal. */
  Set<Integer> constantFields() {
    return equal.keySet();
  }

  /**
   * Returns the range of DocIDs and the range of each index; empty if no range can replace the
   * leaf.
   */
  List<ValueRange> of(PlanNode leaf) {
    if (leaf instanceof PlanNode.IndexRange range) {
      return of(range.fallback());
    }
    if (leaf instanceof PlanNode.IndexLookup lookup && !lookup.index().isUnique()) {
      return of(lookup.collection(), false);
    }
    return leaf instanceof PlanNode.Scan scan
        ? of(scan.collection(), scan.isDeletedShown())
        : List.of();
  }

  private List<ValueRange> of(CollectionVersion collection, boolean isDeletedShown) {
    List<ValueRange> ranges = new ArrayList<>();
    ranges.add(range(collection, List.of(), isDeletedShown));
    for (IndexDescription index : collection.indexes()) {
      List<Integer> fields = ValueRange.fieldsOf(collection, index);
      if (!fields.isEmpty() && !isDeletedShown) {
        ranges.add(range(collection, fields, false));
      }
    }
    return ranges;
  }

  private ValueRange range(
      CollectionVersion collection, List<Integer> fields, boolean isDeletedShown) {
    List<Value> values = new ArrayList<>();
    Bounds next = Bounds.NONE;
    for (int field : fields) {
      Value value = equal.get(field);
      if (value == null) {
        next = bounds(field);
        break;
      }
      values.add(value);
    }
    return new ValueRange(
        collection, fields, values, next, bounds(Expression.Field.DOC_ID), isDeletedShown);
  }

  private Bounds bounds(int field) {
    return new Bounds(low.get(field), high.get(field));
  }
}
