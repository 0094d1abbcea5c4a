package io.defradb.query.rule;

import io.defradb.query.plan.RowCondition;
import io.defradb.request.Filter.Condition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Helps query optimizer rules inspect a filter: flattens nested AND conditions and finds a
 * comparison that every matching value must satisfy.
 */
final class Conjunction {
  private Conjunction() {}

  static List<RowCondition> parts(RowCondition condition) {
    var parts = new ArrayList<RowCondition>();
    collect(condition, parts);
    return parts;
  }

  /** Returns the alternatives of a condition's part, each together with the given other parts. */
  static List<RowCondition> branches(RowCondition.Any any, List<RowCondition> others) {
    var common = new RowCondition.All(others);
    return any.parts().stream()
        .<RowCondition>map(it -> new RowCondition.All(List.of(it, common)))
        .toList();
  }

  /** Returns the parts of a condition that have no alternatives. */
  static List<RowCondition> plainParts(RowCondition condition) {
    return parts(condition).stream().filter(it -> !(it instanceof RowCondition.Any)).toList();
  }

  private static void collect(RowCondition condition, List<RowCondition> parts) {
    if (condition instanceof RowCondition.All all) {
      for (RowCondition part : all.parts()) {
        collect(part, parts);
      }
    } else {
      parts.add(condition);
    }
  }

  /** Returns the comparison by {@code operator} that the value itself must pass, or null. */
  static Condition.@Nullable Compare demanded(Condition written, String operator) {
    if (written instanceof Condition.Compare compare) {
      return compare.operator().equals(operator) ? compare : null;
    }
    if (written instanceof Condition.All all) {
      for (Condition part : all.parts()) {
        Condition.Compare found = demanded(part, operator);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }
}
