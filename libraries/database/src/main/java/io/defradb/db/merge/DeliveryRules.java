package io.defradb.db.merge;

import io.defradb.schema.CollectionVersion;

/**
 * Decides from which peers commits are accepted, in addition to the policies of documents. The
 * decisions can change at any time. Thread-safe and non-blocking.
 */
public interface DeliveryRules {
  /** Accepts commits from every peer. */
  DeliveryRules NONE = new DeliveryRules() {};

  /** Returns whether the other methods are consulted. */
  default boolean isEnforced() {
    return false;
  }

  /** Returns whether a peer may deliver commits of a collection. */
  default boolean receives(String peerId, CollectionVersion collection) {
    return true;
  }

  /**
   * Returns whether a peer may deliver the commits of a signer.
   *
   * @param signer the DID of the verified signature; empty if the commit is not signed
   */
  default boolean admitsSigner(String peerId, CollectionVersion collection, String signer) {
    return true;
  }
}
