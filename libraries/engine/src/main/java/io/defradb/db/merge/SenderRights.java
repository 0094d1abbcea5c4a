package io.defradb.db.merge;

import io.defradb.db.OfferedCommit;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;

/**
 * The rights that the sender of one delivery has stated, and the standing of that sender. It takes
 * part in the transactions of the merge, and an exception discards the transaction.
 */
public interface SenderRights {
  /**
   * Stores the rights of a document whose commits are about to be authorized, or closes it.
   *
   * @param first the oldest offered commit of the document
   */
  void store(Transaction transaction, OfferedCommit first, DocId docId);

  /** Stores the rights of a document whose commits are about to wait for keys, or closes it. */
  void storeForWaiting(Transaction transaction, OfferedCommit first, DocId docId);

  /** Returns whether the sender's commits of a document are accepted whoever has signed them. */
  boolean isTrusted(Transaction transaction, CollectionVersion collection, DocId docId);

  /** Returns whether a commit is accepted although the policy rejects its signer. */
  boolean vouchesFor(Transaction transaction, OfferedCommit commit, DocId docId);

  /** Returns whether a commit may change protected fields whose policies reject its signer. */
  boolean vouchesForFields(Transaction transaction, OfferedCommit commit, DocId docId);

  /** Throws BUSY if the merge has met documents whose rights must be requested first. */
  void requireComplete();

  /** Stores something that depends on the rights of a document. */
  @FunctionalInterface
  interface Dependent {
    void store(Transaction transaction, CollectionVersion collection, DocId docId);
  }

  /** Returns the same rights, which call {@code dependent} after each {@link #store}. */
  default SenderRights andThen(Dependent dependent) {
    SenderRights rights = this;
    return new SenderRights() {
      @Override
      public void store(Transaction transaction, OfferedCommit first, DocId docId) {
        rights.store(transaction, first, docId);
        dependent.store(transaction, first.collection(), docId);
      }

      @Override
      public void storeForWaiting(Transaction transaction, OfferedCommit first, DocId docId) {
        rights.storeForWaiting(transaction, first, docId);
      }

      @Override
      public boolean isTrusted(Transaction transaction, CollectionVersion collection, DocId docId) {
        return rights.isTrusted(transaction, collection, docId);
      }

      @Override
      public boolean vouchesFor(Transaction transaction, OfferedCommit commit, DocId docId) {
        return rights.vouchesFor(transaction, commit, docId);
      }

      @Override
      public boolean vouchesForFields(Transaction transaction, OfferedCommit commit, DocId docId) {
        return rights.vouchesForFields(transaction, commit, docId);
      }

      @Override
      public void requireComplete() {
        rights.requireComplete();
      }
    };
  }
}
