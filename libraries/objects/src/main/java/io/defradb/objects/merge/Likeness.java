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
    if (left instanceof Value.Fields one && right instanceof Value.Fields other) {
      for (Map.Entry<String, Value> field : one.values().entrySet()) {
        sum =
            sum.plus(of(field.getValue(), other.values().getOrDefault(field.getKey(), Value.NULL)));
      }
    } else if (left instanceof Value.Items one && right instanceof Value.Items other) {
      for (int i = 0; i < Math.min(one.values().size(), other.values().size()); i++) {
        sum = sum.plus(of(one.values().get(i), other.values().get(i)));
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
