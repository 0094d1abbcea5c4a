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
    return switch (condition.kind()) {
      case ALL -> holdAll((RowCondition.All) condition, row);
      case ANY -> holdAny((RowCondition.Any) condition, row);
      case NOT -> !isMet(((RowCondition.Not) condition).part(), row);
      case VALUE -> holdsValue((RowCondition.OnValue) condition, row);
      case RELATED -> executionContext.semiJoins().has((RowCondition.HasRelated) condition, row);
      case SHOWN ->
          executionContext
              .selectedRelatedConditions()
              .has((RowCondition.HasSelectedRelated) condition, row);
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
