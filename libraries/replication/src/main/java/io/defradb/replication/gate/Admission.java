package io.defradb.replication.gate;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * Decides which commits a node accepts from each peer. An open node, an embedded database and a
 * member of a fleet each have their own implementation. The policies of documents apply in
 * addition. The decisions can change while the node runs. Thread-safe and non-blocking.
 */
public interface Admission {

  /** Accepts every collection from every peer. */
  Admission OPEN = (peer, collection) -> true;

  /** Returns whether this node wants the commits of a collection from a peer. */
  boolean receives(PeerId peer, CollectionVersion collection);

  /** Returns whether the commits that a peer pushes or lists are fetched. */
  default boolean admitsOffer(PeerId peer, CollectionVersion collection) {
    return true;
  }

  /** Returns whether the commits of a peer are merged, also those that this node has requested. */
  default boolean admitsSender(PeerId peer, CollectionVersion collection) {
    return true;
  }

  /**
   * Returns whether a sender may write nothing itself, and only returns the commits of others. The
   * unsigned first commits of a key are then admitted only below a signed commit.
   */
  default boolean onlyReturns(PeerId peer, CollectionVersion collection) {
    return false;
  }

  /** Returns whether the commits that a peer delivers are subject to {@link #admitsSigner}. */
  default boolean checksSigners(PeerId peer) {
    return false;
  }

  /**
   * Returns whether a commit that a peer delivers is applied, given its signer.
   *
   * @param signer the DID of the verified signature; empty if the commit is not signed
   */
  default boolean admitsSigner(PeerId peer, CollectionVersion collection, String signer) {
    return true;
  }

  /** Returns whether the commits that a peer delivers are subject to {@link #writtenFilter}. */
  default boolean filtersWrites(PeerId peer) {
    return false;
  }

  /**
   * Returns the filter of the documents that the author of a commit may write; empty for none.
   *
   * @param peer the node that has delivered the commit, or this node for its own commits
   * @param signer the DID of the verified signature; empty if the commit is not signed
   */
  default Optional<String> writtenFilter(PeerId peer, CollectionVersion collection, String signer) {
    return Optional.of(Sharing.UNFILTERED);
  }
}
