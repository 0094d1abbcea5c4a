package io.defradb.query.filter;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registry of query filter operators, such as {@code _eq} and {@code _like}, with lookup by
 * name. Requests and GraphQL types accept those that it lists.
 */
public final class FilterOperators {
  private static final FilterOperator EQUAL = new EqualOperator();
  private static final FilterOperator IN = new InOperator();
  private static final FilterOperator LIKE =
      new LikeOperator("_like", "The text matches; '%' stands for any text.", false);
  private static final FilterOperator LIKE_ANY_CASE =
      new LikeOperator(
          "_ilike", "The text matches whatever its case; '%' stands for any text.", true);

  private static final List<FilterOperator> ALL =
      List.of(
          EQUAL,
          new NegatedOperator("_ne", "The value is not equal.", EQUAL),
          new GreaterOperator(),
          new GreaterOrEqualOperator(),
          new LessOperator(),
          new LessOrEqualOperator(),
          IN,
          new NegatedOperator("_nin", "The value is not in the list.", IN),
          LIKE,
          new NegatedOperator("_nlike", "The text does not match; '%' stands for any text.", LIKE),
          LIKE_ANY_CASE,
          new NegatedOperator(
              "_nilike",
              "The text does not match in any case; '%' stands for any text.",
              LIKE_ANY_CASE));

  private FilterOperators() {}

  public static List<FilterOperator> all() {
    return ALL;
  }

  /** Returns the operator of that name; null if there is none. */
  public static @Nullable FilterOperator find(String name) {
    for (FilterOperator operator : ALL) {
      if (operator.name().equals(name)) {
        return operator;
      }
    }
    return null;
  }

  /** Returns the operator, or throws INVALID_REQUEST: {@code unknown operator. Operator: x}. */
  public static FilterOperator byName(String name) {
    FilterOperator operator = find(name);
    if (operator == null) {
      throw unknown(name);
    }
    return operator;
  }

  static ElementQuantifier quantifier(String name) {
    for (ElementQuantifier quantifier : ElementQuantifier.values()) {
      if (quantifier.text().equals(name)) {
        return quantifier;
      }
    }
    throw unknown(name);
  }

  private static DefraException unknown(String name) {
    return new DefraException(ErrorCode.INVALID_REQUEST, "unknown operator", "Operator", name);
  }
}
