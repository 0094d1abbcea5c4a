package io.defradb.query.plan;

import io.defradb.query.filter.ComparisonRules;
import io.defradb.request.Filter;
import io.defradb.schema.CollectionVersion;
import java.util.function.BiFunction;

/**
 * A strategy interface through which a dialect of the query language changes the order of rows that
 * a request leaves open, and the wording of errors. By default, rows without an order come by
 * DocID. The methods are called when a request is planned, not for each row.
 */
public interface Semantics {
  Semantics PLAIN = new Semantics() {};

  /**
   * Returns the order of rows where the request leaves it open.
   *
   * @param conditions compiles a filter on a collection
   */
  default RowOrder order(
      Relations relations,
      FieldResolver fields,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions) {
    return RowOrder.BY_DOC_ID;
  }

  /** Returns the rules for the operands of comparisons. */
  default ComparisonRules comparisons() {
    return ComparisonRules.PLAIN;
  }
}
