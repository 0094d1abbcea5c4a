package io.defradb.query.operator;

import io.defradb.document.Value;
import io.defradb.query.filter.FieldTests;
import io.defradb.query.plan.RowCondition;

/**
 * Evaluates the filter conditions of a query plan against rows during query execution. Parts are
 * tested in the order written, until one decides.
 */
final class Conditions {
  private final ExecutionContext executionContext;

  Conditions(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  boolean isMet(RowCondition condition, Row row) {
    return switch (condition) {
      case RowCondition.OnValue onValue -> holdsValue(onValue, row);
      case RowCondition.All all -> holdAll(all, row);
      case RowCondition.Any any -> holdAny(any, row);
      case RowCondition.Not(RowCondition part) -> !isMet(part, row);
      case RowCondition.HasRelated related -> executionContext.semiJoins().has(related, row);
      case RowCondition.HasSelectedRelated selected ->
          executionContext.selectedRelatedConditions().has(selected, row);
    };
  }

  private boolean holdAll(RowCondition.All all, Row row) {
    for (RowCondition part : all.parts()) {
      if (!isMet(part, row)) {
        return false;
      }
    }
    return true;
  }

  private boolean holdAny(RowCondition.Any any, Row row) {
    for (RowCondition part : any.parts()) {
      if (isMet(part, row)) {
        return true;
      }
    }
    return false;
  }

  private boolean holdsValue(RowCondition.OnValue condition, Row row) {
    Value value = executionContext.evaluator().evaluate(condition.expression(), row);
    if (condition.path().isEmpty()) {
      return condition.test().matches(value);
    }
    Value below = FieldTests.at(value, condition.path());
    return below != null && condition.test().matches(below);
  }
}
