package io.defradb.replication.keyexchange;

import io.defradb.acp.Principal;
import io.defradb.db.CommitAccess;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;

/** Decides whether an identity may receive the encryption key of a document from this node. */
@FunctionalInterface
public interface KeyAccess {
  /**
   * Allows everyone who may read the document. The keys of documents that this node does not know
   * are withheld if any collection is protected.
   */
  KeyAccess READERS =
      (transaction, did, docId) ->
          docId.text().isEmpty() // key of a collection's own commits, which contain no values
              || transaction
                  .commits()
                  .collectionOf(docId)
                  .map(id -> new CommitAccess(transaction, new Principal(did)).isVisible(docId))
                  .orElseGet(() -> isUnprotected(transaction));

  /**
   * Returns whether {@code did} may read the document, and false if that cannot be decided. The DID
   * is the one stated in the request and may be empty.
   */
  boolean mayRead(Transaction transaction, String did, DocId docId);

  private static boolean isUnprotected(Transaction transaction) {
    return transaction.catalog().all().stream().allMatch(version -> version.policy() == null);
  }
}
