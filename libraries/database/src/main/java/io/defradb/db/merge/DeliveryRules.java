package io.defradb.db.merge;

import io.defradb.db.Catalog;
import io.defradb.db.WriteFilter;
import io.defradb.db.log.Origin;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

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

  /** Returns whether the commits that a peer delivers are subject to {@link #writeFilter}. */
  default boolean filtersWrites(String peerId) {
    return false;
  }

  /**
   * Returns the filter of a commit's author; empty if the author may write every document.
   *
   * @param origin how the commit has reached this node
   * @param signer the DID of the verified signature; empty if the commit is not signed
   */
  default Optional<WriteFilter> writeFilter(
      Origin origin, CollectionVersion collection, String signer, Catalog catalog) {
    return Optional.empty();
  }
}
