package io.defradb.replication.service;

import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.rpc.RpcHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Rejects the commits of collections that this node does not receive, and passes the others on. */
record ReceivedCollections(PeerContext context, RpcHandler next) implements RpcHandler {
  @Override
  public CompletionStage<Bytes> respond(PeerId caller, Bytes request) {
    return check(context, request).thenCompose(accepted -> next.respond(caller, request));
  }

  /**
   * Fails with COLLECTION_NOT_FOUND unless the collection of an encoded {@link PushLog} is
   * received.
   */
  static CompletionStage<Void> check(PeerContext context, Bytes message) {
    return CompletableFuture.runAsync(
        () -> {
          String collectionId = PushLog.decode(message).collectionId();
          try (Transaction transaction = context.database().begin(true)) {
            if (!context
                .sharing()
                .receives(MergeQueue.collection(transaction.catalog(), collectionId))) {
              throw rejection();
            }
          }
        },
        context.workers());
  }

  static DefraException rejection() {
    return new DefraException(
        ErrorCode.COLLECTION_NOT_FOUND, "collection not found among those that the peer pulls");
  }
}
