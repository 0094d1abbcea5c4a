package io.defradb.db.merge;

import io.defradb.db.CommitAdmission;
import io.defradb.db.Transaction;
import io.defradb.schema.CollectionVersion;

/** Supplies the admissions of the commits that peers deliver. Thread-safe and non-blocking. */
public interface PeerAdmissions {
  /** Returns whether a peer may deliver commits of a collection, before any is examined. */
  boolean admitsSender(String peerId, CollectionVersion collection);

  /**
   * Begins a transaction that merges requests of one peer.
   *
   * @param rejections creates and counts the errors that reject a delivery
   */
  Session begin(Transaction transaction, String peerId, Rejections rejections);

  /** Supplies the admissions within one transaction. Not thread-safe. */
  @FunctionalInterface
  interface Session {
    /** Returns the admission of a request. Throws if the peer may not deliver the collection. */
    CommitAdmission admit(MergeRequest request, CollectionVersion collection, SenderRights rights);
  }
}
