package io.defradb.objects.merge;

import io.defradb.document.Value;
import java.util.Map;

/**
 * Counts the equal and the different scalars that two values have at the same paths. Nulls do not
 * count.
 */
record Likeness(int same, int different) {
  static Likeness of(Value left, Value right) {
    var sum = new Likeness(0, 0);
    if (left instanceof Value.Fields(var one) && right instanceof Value.Fields(var other)) {
      for (Map.Entry<String, Value> field : one.entrySet()) {
        sum = sum.plus(of(field.getValue(), other.getOrDefault(field.getKey(), Value.NULL)));
      }
    } else if (left instanceof Value.Items(var one) && right instanceof Value.Items(var other)) {
      for (int i = 0; i < Math.min(one.size(), other.size()); i++) {
        sum = sum.plus(of(one.get(i), other.get(i)));
      }
    } else if (!left.isNull() && !right.isNull()) {
      return left.equals(right) ? new Likeness(1, 0) : new Likeness(0, 1);
    }
    return sum;
  }

  /** Returns whether there are values to compare, and all of them differ. */
  boolean isDisjoint() {
    return same == 0 && different > 0;
  }

  private Likeness plus(Likeness other) {
    return new Likeness(same + other.same, different + other.different);
  }
}
