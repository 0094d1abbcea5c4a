package io.defradb.v019.query;

import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.Relations;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowOrder;
import io.defradb.query.plan.Semantics;
import io.defradb.request.Filter;
import io.defradb.schema.CollectionVersion;
import java.util.function.BiFunction;

/**
 * Makes the query planner order rows and name operands as the Go implementation of DefraDB (v0.19)
 * does.
 */
public final class ReferenceSemantics implements Semantics {
  private final ComparisonRules comparisons = new OperandTypes();

  @Override
  public RowOrder order(
      Relations relations,
      FieldResolver fields,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions) {
    return new IndexOrder(relations, fields, conditions, comparisons);
  }

  @Override
  public ComparisonRules comparisons() {
    return comparisons;
  }
}
