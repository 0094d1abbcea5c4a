package io.defradb.replication.erasure;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.log.Origin;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.replication.replicator.PushProgress;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.replication.rights.FirstCommit;
import io.defradb.schema.CollectionVersion;
import java.util.BitSet;

/**
 * Decides for which documents of an order a node has the authority. In a fleet only hubs have it.
 * Other nodes obey a trusted peer, the target of a document's replicator, and the peer from which a
 * document came.
 */
record OrderAuthority(Transaction transaction, Sharing sharing, PeerId self, ErasureOrder order) {
  /** Returns the positions of the documents, among {@code candidates}, that a node may erase. */
  BitSet of(PeerId node, BitSet candidates) {
    BitSet allowed = order.all();
    allowed.and(candidates);
    CollectionVersion collection =
        transaction.catalog().activeById(order.collectionId()).orElse(null);
    if (collection != null && RetentionPolicy.unsupported(collection).isPresent()) {
      return new BitSet();
    }
    if (node.equals(self)
        || (sharing.isEnforced()
            ? sharing.isHub(node)
            : new PeerRecords(transaction.local()).isTrusted(node.toString()))) {
      return allowed;
    }
    if (sharing.isEnforced() || collection == null) {
      return new BitSet();
    }
    var pushes = new PushProgress(transaction, node);
    boolean isTarget =
        collection.policy() == null || ReplicatorTargets.isTrusted(transaction, node);
    for (int i = allowed.nextSetBit(0); i >= 0; i = allowed.nextSetBit(i + 1)) {
      DocId docId = order.docIds().get(i);
      allowed.set(
          i,
          (isTarget && pushes.isUpdating(order.collectionId(), docId))
              || isSource(node, collection, docId));
    }
    return allowed;
  }

  private boolean isSource(PeerId node, CollectionVersion collection, DocId docId) {
    return FirstCommit.origin(transaction, collection, docId)
        .filter(
            origin ->
                origin instanceof Origin.Remote remote && remote.peerId().equals(node.toString()))
        .isPresent();
  }
}
