package io.defradb.query.plan;

import io.defradb.request.Mutation;
import io.defradb.schema.CollectionVersion;

/**
 * The query plan for one top-level field of a GraphQL operation: a selection of rows, an aggregate,
 * a constant or a mutation.
 */
public sealed interface RootPlan {
  /** The kinds of plans, for exhaustive switches. */
  enum Kind {
    ROWS,
    AGGREGATE,
    TEXT,
    MUTATION
  }

  Kind kind();

  /** Returns the key in the response. */
  String name();

  /**
   * The rows of a collection.
   *
   * @param isDeletedShown whether deleted documents are returned, also through relations
   */
  record Rows(String name, SelectPlan select, boolean isDeletedShown) implements RootPlan {
    @Override
    public Kind kind() {
      return Kind.ROWS;
    }
  }

  record TopAggregate(String name, Expression.Aggregated aggregate) implements RootPlan {
    @Override
    public Kind kind() {
      return Kind.AGGREGATE;
    }
  }

  record FixedText(String name, String text) implements RootPlan {
    @Override
    public Kind kind() {
      return Kind.TEXT;
    }
  }

  /**
   * A mutation.
   *
   * @param matching the documents to change, as selected before the change; for a create all
   *     documents
   * @param answer outputs over {@code matching}; the rows are replaced where the mutation decides
   *     them
   */
  record Change(
      String name,
      Mutation mutation,
      CollectionVersion collection,
      PlanNode matching,
      SelectPlan answer)
      implements RootPlan {
    @Override
    public Kind kind() {
      return Kind.MUTATION;
    }
  }
}
