package io.defradb.replication.service;

import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.batch.BatchServer;
import io.defradb.replication.pushlog.CommitBundle;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.rpc.RpcHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Rejects the commits of collections that an embedded database does not pull, and passes the others
 * on. Enforced rights are checked by the merge queue instead.
 */
record ReceivedCollections(PeerContext context, RpcHandler next) implements RpcHandler {
  @Override
  public CompletionStage<Bytes> respond(PeerId caller, Bytes request) {
    return check(context, caller, request).thenCompose(accepted -> next.respond(caller, request));
  }

  /**
   * Fails with COLLECTION_NOT_FOUND unless the collection of an encoded {@link PushLog} is
   * received.
   */
  static CompletionStage<Void> check(PeerContext context, PeerId peer, Bytes message) {
    return CompletableFuture.runAsync(
        () -> {
          if (!context.sharing().isEnforced()) {
            require(context, peer, PushLog.decode(message).collectionId());
          }
        },
        context.workers());
  }

  /** Fails a batch that has a commit of another collection. Its commits are then pushed alone. */
  static BatchServer.Intake guard(PeerContext context, BatchServer.Intake next) {
    return (peer, bundles) -> {
      if (!context.sharing().isEnforced()) {
        bundles.stream()
            .map(CommitBundle::collectionId)
            .distinct()
            .forEach(id -> require(context, peer, id));
      }
      return next.receive(peer, bundles);
    };
  }

  private static void require(PeerContext context, PeerId peer, String collectionId) {
    try (Transaction transaction = context.database().begin(true)) {
      if (!context
          .sharing()
          .receives(peer, MergeQueue.collection(transaction.catalog(), collectionId))) {
        throw rejection();
      }
    }
  }

  static DefraException rejection() {
    return new DefraException(
        ErrorCode.COLLECTION_NOT_FOUND, "collection not found among those that the peer pulls");
  }
}
