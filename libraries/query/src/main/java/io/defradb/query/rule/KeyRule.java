package io.defradb.query.rule;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.request.Filter.Condition;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
      Map<String, Value> key = required(scan.collection(), filter.condition());
      key.keySet().retainAll(scan.collection().identity().key());
      if (scan.collection().identity().isKey(key.keySet())) {
        return new PlanNode.Filter(
            new PlanNode.KeyLookup(scan.collection(), key), filter.condition());
      }
    }
    return node;
  }

  private static Map<String, Value> required(CollectionVersion collection, RowCondition condition) {
    Map<String, Value> values = new HashMap<>();
    for (RowCondition part : Conjunction.parts(condition)) {
      if (part instanceof RowCondition.OnValue value
          && value.expression() instanceof Expression.Field field
          && field.index() >= 0
          && value.path().isEmpty()) {
        Condition.Compare equal = Conjunction.demanded(value.written(), "_eq");
        Value stored = equal == null ? null : asStored(field.valueKind(), equal.operand());
        if (stored != null) {
          values.put(collection.fields().get(field.index()).name(), stored);
        }
      }
    }
    return values;
  }

  /** Returns null for an operand of another type, which a filter by {@code _alias} can have. */
  private static @Nullable Value asStored(FieldKind kind, Value operand) {
    if (kind == FieldKind.DATE_TIME && operand instanceof Value.Text time) {
      try {
        return new Value.Text(DateTimes.canonical(time.value()));
      } catch (DefraException notATime) {
        return null;
      }
    }
    return IndexEqualityRule.isEntry(kind, operand) ? operand : null;
  }
}
