package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import io.defradb.query.filter.ValueTest;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/**
 * The input of an aggregate in a query plan: the rows of a subplan, a whole collection, an array's
 * elements, or a commit's links.
 */
public sealed interface AggregateTarget {
  /** Returns whether the values come from the members of the enclosing group. */
  default boolean isOfMembers() {
    if (!(this instanceof Rows rows)) {
      return false;
    }
    PlanNode leaf = RowSelection.of(rows.rows()).input();
    while (leaf instanceof PlanNode.Group inner) {
      leaf = RowSelection.of(inner.source()).input();
    }
    return leaf instanceof PlanNode.GroupMembers;
  }

  /** Returns the kind of the aggregated values: DateTime, decimal, or Float64 for all others. */
  default FieldKind valueKind() {
    FieldKind kind =
        this instanceof Rows rows && rows.value() != null
            ? rows.value().valueKind()
            : FieldKind.FLOAT64;
    return kind == FieldKind.DATE_TIME || kind == FieldKind.DECIMAL ? kind : FieldKind.FLOAT64;
  }

  /**
   * Rows of a plan.
   *
   * @param value the aggregated value of each row; null if rows are only counted
   */
  record Rows(PlanNode rows, @Nullable Expression value) implements AggregateTarget {}

  /**
   * The number of documents of a collection, counted without reading them.
   *
   * @param limit maximum number of counted documents, from the offset on
   */
  record WholeCollection(CollectionVersion collection, long offset, long limit)
      implements AggregateTarget {}

  /**
   * The elements of an array field.
   *
   * @param limit maximum number of matching elements, counted from the offset
   */
  record Elements(int fieldIndex, ValueTest filter, Sorting sorting, long offset, long limit)
      implements AggregateTarget {
    /** The order of the elements before offset and limit apply. */
    public enum Sorting {
      AS_STORED,
      ASCENDING,
      DESCENDING
    }
  }

  /** The links of a commit. */
  record Links() implements AggregateTarget {}
}
