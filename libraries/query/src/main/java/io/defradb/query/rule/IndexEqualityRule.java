package io.defradb.query.rule;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.request.Filter.Condition;
import io.defradb.schema.IndexDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query optimizer rule that replaces a collection scan with an index lookup when the filter
 * requires one value of an indexed field. It applies to scans of live documents; the filter stays
 * above the lookup. A single-field index returns equal values by DocID, as a scan does. Times and
 * floats are left to the ranges of an index.
 */
final class IndexEqualityRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (!(node instanceof PlanNode.Filter filter)
        || !(filter.source() instanceof PlanNode.Scan scan)
        || scan.isDeletedShown()) {
      return node;
    }
    PlanNode.IndexLookup best = null;
    for (RowCondition part : Conjunction.parts(filter.condition())) {
      PlanNode.IndexLookup lookup = lookup(scan, part);
      if (lookup != null && (best == null || lookup.index().isUnique())) {
        best = lookup;
      }
    }
    return best == null ? node : new PlanNode.Filter(best, filter.condition());
  }

  private static PlanNode.@Nullable IndexLookup lookup(PlanNode.Scan scan, RowCondition part) {
    if (!(part instanceof RowCondition.OnValue value)
        || !(value.expression() instanceof Expression.Field field)
        || field.index() < 0
        || !value.path().isEmpty()) {
      return null;
    }
    IndexDescription index = indexOn(scan, scan.collection().fields().get(field.index()).name());
    Condition.Compare equal = Conjunction.demanded(value.written(), "_eq");
    if (index == null || equal == null || !isEntry(field.valueKind(), equal.operand())) {
      return null;
    }
    return new PlanNode.IndexLookup(scan.collection(), index, List.<Value>of(equal.operand()));
  }

  /**
   * Returns whether index entries can be searched for the operand. Operands of {@code _alias} are
   * untyped JSON, where 30 is not an Int.
   */
  private static boolean isEntry(FieldKind kind, Value operand) {
    return switch (kind) {
      case ID, STRING, BLOB, DECIMAL -> operand instanceof Value.Text;
      case BOOLEAN -> operand instanceof Value.Bool;
      case INT -> operand instanceof Value.Int;
      default -> false;
    };
  }

  private static @Nullable IndexDescription indexOn(PlanNode.Scan scan, String fieldName) {
    for (IndexDescription index : scan.collection().indexes()) {
      if (index.fields().size() == 1 && index.fields().getFirst().name().equals(fieldName)) {
        return index;
      }
    }
    return null;
  }
}
