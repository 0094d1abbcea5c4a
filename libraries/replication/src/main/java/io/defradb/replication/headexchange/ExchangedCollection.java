package io.defradb.replication.headexchange;

import io.defradb.replication.digest.ChainHeads;
import java.util.Set;

/**
 * The scope of one anti-entropy session with a peer for one collection: which documents this node
 * fetches from the peer, and whether it offers its own in return.
 *
 * @param followed the documents to which this node subscribes, so that it fetches what it lacks of
 *     them
 * @param isReplicated whether a replicator pushes the collection to the peer, so that the peer
 *     fetches what it lacks
 * @param withheld DocIDs and collection IDs that are not offered to the peer
 */
record ExchangedCollection(
    String collectionId, DocumentSubset followed, boolean isReplicated, Set<String> withheld) {
  ExchangedCollection {
    withheld = Set.copyOf(withheld);
  }

  /** Returns the documents that are compared with those of the peer. */
  DocumentSubset compared() {
    return isReplicated ? DocumentSubset.ALL : followed;
  }

  boolean isWithheld(ChainHeads chain) {
    return withheld.contains(chain.isCollection() ? collectionId : chain.docId().text());
  }
}
