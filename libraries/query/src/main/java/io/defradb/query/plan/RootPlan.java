package io.defradb.query.plan;

import io.defradb.document.DocId;
import io.defradb.request.Mutation;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The query plan for one top-level field of a GraphQL operation: a selection of rows, an aggregate,
 * a constant or a mutation.
 */
public sealed interface RootPlan {
  /** Returns the key in the response. */
  String name();

  /**
   * The rows of a collection.
   *
   * @param isDeletedShown whether deleted documents are returned, also through relations
   */
  record Rows(String name, SelectPlan select, boolean isDeletedShown) implements RootPlan {
    /**
     * Returns this plan of one document's row or commits for another document; {@code null} if it
     * has more steps than to read them.
     */
    public @Nullable Rows ofDocument(DocId docId) {
      PlanNode rows =
          switch (select.rows()) {
            case PlanNode.DocIdLookup lookup ->
                new PlanNode.DocIdLookup(
                    lookup.collection(), List.of(docId), lookup.isDeletedShown());
            case PlanNode.CommitScan scan ->
                new PlanNode.CommitScan(
                    docId.text(),
                    scan.cid(),
                    scan.fieldName(),
                    scan.isCollectionOnly(),
                    scan.depth());
            default -> null;
          };
      return rows == null
          ? null
          : new Rows(name, new SelectPlan(rows, select.outputs()), isDeletedShown);
    }
  }

  record TopAggregate(String name, Expression.Aggregated aggregate) implements RootPlan {}

  record FixedText(String name, String text) implements RootPlan {}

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
      implements RootPlan {}
}
