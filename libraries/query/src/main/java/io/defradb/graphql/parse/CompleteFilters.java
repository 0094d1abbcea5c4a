package io.defradb.graphql.parse;

import io.defradb.error.DefraException;

/**
 * Rejects a filter with a condition that is empty or lacks its operand. Such a condition results
 * from a value that a program did not have, and would select documents that its author meant to
 * exclude. Every filter passes this rule: those of requests, REST, retention, erasure, replication
 * and the change feed.
 */
final class CompleteFilters {
  private CompleteFilters() {}

  /**
   * Validates a whole filter. An empty object selects everything.
   *
   * @throws DefraException INVALID_REQUEST
   */
  static void check(InputValue filter) {
    filter.members().forEach((name, value) -> member(name, value, false));
  }

  /**
   * Validates a condition that chooses documents to change, and must not be empty.
   *
   * @throws DefraException INVALID_REQUEST
   */
  static void checkStrictly(String name, InputValue condition) {
    member(name, condition, true);
  }

  /**
   * Validates a member of a filter.
   *
   * @param isStrict whether to reject an empty {@code _or}, which matches everything if negated
   */
  private static void member(String name, InputValue value, boolean isStrict) {
    if (ConditionParser.isComparison(name)) {
      if (value.isNull() && !ConditionParser.isEquality(name)) {
        throw RequestErrors.of(
            "only _eq and _ne take null: give the operator a value, or leave its condition out",
            "Operator",
            name);
      }
    } else if (name.equals("_and") || name.equals("_or")) {
      if (value.isNull() || (value.items().isEmpty() && (isStrict || name.equals("_and")))) {
        throw empty(name);
      }
      value.items().forEach(it -> condition(name, it, isStrict));
    } else if (name.equals("_not") || name.equals("_none")) {
      condition(name, value, true);
    } else if (!value.isNull() || name.equals("_alias") || ConditionParser.isQuantifier(name)) {
      condition(name, value, isStrict); // null for a field matches its unset values
    }
  }

  private static void condition(String name, InputValue value, boolean isStrict) {
    if (value.isNull() || (value.isObject() && value.members().isEmpty())) {
      throw empty(name);
    }
    value.members().forEach((inner, it) -> member(inner, it, isStrict));
  }

  private static DefraException empty(String name) {
    return RequestErrors.of(
        "the filter has an empty condition: complete it, or leave it out", "Name", name);
  }
}
