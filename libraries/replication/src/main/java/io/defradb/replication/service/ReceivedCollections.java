package io.defradb.replication.service;

import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.protocol.batch.BatchServer;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Rejects a push before anything is fetched: if the peer is not admitted to its collection, or if
 * {@link Admission#admitsOffer} excludes it. The push fails, so that a Go node repeats it, too.
 *
 * @param isSelective whether an application names its collections
 */
record ReceivedCollections(PeerContext context, boolean isSelective) {

  /** Fails unless a peer may push the commits of a collection. */
  CompletionStage<?> check(PeerId peer, String collectionId) {
    PeerRules rules = context.rules().get();
    return isSelective || (rules.needsAdmissions() && rules.standing(peer) != Standing.FULL)
        ? CompletableFuture.runAsync(() -> require(peer, collectionId), context.workers())
        : CompletableFuture.completedFuture(true);
  }

  /** Fails unless a peer may send an encoded {@link PushLog}. */
  CompletionStage<Void> check(PeerId peer, Bytes message) {
    return CompletableFuture.runAsync(
        () -> require(peer, PushLog.decode(message).collectionId()), context.workers());
  }

  /** Fails a batch that has a commit of another collection. Its commits are then pushed alone. */
  BatchServer.Intake guardBatches(BatchServer.Intake next) {
    return (peer, bundles) -> {
      bundles.stream().map(CommitBundle::collectionId).distinct().forEach(id -> require(peer, id));
      return next.receive(peer, bundles);
    };
  }

  private void require(PeerId peer, String collectionId) {
    try (Transaction transaction = context.database().begin(true)) {
      CollectionVersion collection = MergeQueue.collection(transaction.catalog(), collectionId);
      PeerRules rules = context.rules().get();
      if (!rules.admission().admitsOffer(peer, collection)) {
        throw rules
            .refusal(peer, collection)
            .map(message -> new DefraException(ErrorCode.NOT_ADMITTED, message))
            .orElseGet(ReceivedCollections::rejection);
      }
    }
  }

  static DefraException rejection() {
    return new DefraException(
        ErrorCode.COLLECTION_NOT_FOUND, "collection not found among those that the peer pulls");
  }
}
