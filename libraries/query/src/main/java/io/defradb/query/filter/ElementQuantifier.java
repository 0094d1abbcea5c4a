package io.defradb.query.filter;

import io.defradb.document.Value;
import java.util.List;

/**
 * The query filter quantifiers {@code _any}, {@code _all} and {@code _none}, which apply a
 * condition to the elements of an array field. An unset value or one that is not an array matches
 * none of them. An empty array matches {@code _all} and {@code _none}.
 */
public enum ElementQuantifier {
  ANY("_any", "At least one element matches."),
  ALL("_all", "Every element matches."),
  NONE("_none", "No element matches.");

  private final String text;
  private final String description;

  ElementQuantifier(String text, String description) {
    this.text = text;
    this.description = description;
  }

  /** Returns the name in requests. */
  public String text() {
    return text;
  }

  /** Returns the sentence that describes the quantifier in GraphQL types. */
  public String description() {
    return description;
  }

  ValueTest over(ValueTest element) {
    return value -> value instanceof Value.Items items && matches(items.values(), element);
  }

  private boolean matches(List<Value> elements, ValueTest test) {
    return switch (this) {
      case ANY -> has(elements, test, true);
      case ALL -> !has(elements, test, false);
      case NONE -> !has(elements, test, true);
    };
  }

  private static boolean has(List<Value> elements, ValueTest test, boolean isMatch) {
    for (Value element : elements) {
      if (test.matches(element) == isMatch) {
        return true;
      }
    }
    return false;
  }
}
