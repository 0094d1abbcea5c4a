package io.defradb.query.operator;

import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.query.plan.PlanNode;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that fetches documents by their IDs with point reads and skips missing ones.
 */
final class DocIdLookupOperator implements Operator {
  private final Transaction transaction;
  private final DocumentReader documents;
  private final PlanNode.DocIdLookup plan;
  private final Iterator<DocId> docIds;

  DocIdLookupOperator(
      Transaction transaction, DocumentReader documents, PlanNode.DocIdLookup plan) {
    this.transaction = transaction;
    this.documents = documents;
    this.plan = plan;
    this.docIds = plan.docIds().iterator();
  }

  @Override
  public @Nullable Row next() {
    while (docIds.hasNext()) {
      DocId docId = docIds.next();
      Optional<StoredDocument> found =
          documents.get(plan.collection(), docId, plan.isDeletedShown());
      if (found.isPresent()) {
        return new DocumentRow(found.get());
      }
      documents.reportIfHidden(plan.collection(), docId);
      transaction.noteMissed(plan.collection(), docId);
    }
    return null;
  }

  @Override
  public void close() {}
}
