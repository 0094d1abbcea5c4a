package io.defradb.query.rule;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.Numbers;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.request.Filter.Condition;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/**
 * A query optimizer rule that replaces a collection scan with an index range scan when the filter
 * bounds the first field of an index. The filter stays above the range scan. No range includes
 * unset fields.
 */
final class IndexRangeRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (!(node instanceof PlanNode.Filter filter)
        || !(filter.source() instanceof PlanNode.Scan scan)) {
      return node;
    }
    for (RowCondition part : Conjunction.parts(filter.condition())) {
      PlanNode.IndexRange range = range(scan, part);
      if (range != null) {
        return new PlanNode.Filter(range, filter.condition());
      }
    }
    return node;
  }

  private static PlanNode.@Nullable IndexRange range(PlanNode.Scan scan, RowCondition part) {
    if (!(part instanceof RowCondition.OnValue value)
        || !(value.expression() instanceof Expression.Field field)
        || field.index() < 0
        || !value.path().isEmpty()
        || !isIndexed(scan.collection(), field.index())) {
      return null;
    }
    FieldKind kind = field.valueKind();
    Value low = bound(value.written(), "_ge", "_gt");
    Value high = bound(value.written(), "_le", "_lt");
    boolean isBounded = !low.isNull() || !high.isNull();
    return isBounded && isOrdered(kind, low) && isOrdered(kind, high)
        ? new PlanNode.IndexRange(
            scan.collection(), field.index(), low, high, scan.isDeletedShown())
        : null;
  }

  /**
   * Operands of {@code _alias} can be any JSON; those of a wrong type must be rejected by the
   * filter.
   */
  private static boolean isOrdered(FieldKind kind, Value bound) {
    return switch (kind) {
      case INT, FLOAT64, FLOAT32 -> bound.isNull() || Numbers.isNumber(bound);
      case DATE_TIME -> bound.isNull() || bound instanceof Value.Text;
      default -> false;
    };
  }

  private static boolean isIndexed(CollectionVersion collection, int fieldIndex) {
    String name = collection.fields().get(fieldIndex).name();
    return collection.indexes().stream()
        .anyMatch(index -> index.fields().get(0).name().equals(name));
  }

  /** Returns the operand of the first required comparison, or {@code Value.NULL} without one. */
  private static Value bound(Condition written, String... operators) {
    for (String operator : operators) {
      Condition.Compare compare = Conjunction.demanded(written, operator);
      if (compare != null && !compare.operand().isNull()) {
        return compare.operand();
      }
    }
    return Value.NULL;
  }
}
