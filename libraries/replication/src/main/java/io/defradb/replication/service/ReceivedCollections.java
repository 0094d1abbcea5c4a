package io.defradb.replication.service;

import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.protocol.batch.BatchServer;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Rejects the pushes of collections that {@link Admission#admitsOffer} excludes. */
record ReceivedCollections(PeerContext context) {

  /** Fails unless a peer may push the commits of a collection. */
  CompletionStage<?> check(PeerId peer, String collectionId) {
    return CompletableFuture.runAsync(() -> require(peer, collectionId), context.workers());
  }

  /** Fails with COLLECTION_NOT_FOUND unless a peer may send an encoded {@link PushLog}. */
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
      if (!context.rules().get().admission().admitsOffer(peer, collection)) {
        throw rejection();
      }
    }
  }

  static DefraException rejection() {
    return new DefraException(
        ErrorCode.COLLECTION_NOT_FOUND, "collection not found among those that the peer pulls");
  }
}
