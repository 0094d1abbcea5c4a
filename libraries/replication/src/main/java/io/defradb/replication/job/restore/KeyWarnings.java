package io.defradb.replication.job.restore;

import io.defradb.db.Database;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.check.Copy;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.protocol.headexchange.CheckClient;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reports the keys that this node has created although it may have had them before. Thread-safe.
 */
public record KeyWarnings(Database database, Warnings warnings, CheckClient checks) {

  void forgotten(CollectionVersion collection, DocId docId) {
    warnings.add(Notice.KEY_FORGOTTEN, collection.name(), docId.text(), Cure.NONE);
  }

  void goNode(PeerId peer, CollectionVersion collection, DocId docId) {
    unchecked(
        collection,
        docId,
        "the peer " + peer + " cannot be asked",
        "Set a replicator to a Java node");
  }

  void noReplicator(CollectionVersion collection, DocId docId) {
    unchecked(
        collection,
        docId,
        "has no replicator whose peer it could ask",
        "Set a replicator to a keeper");
  }

  private void unchecked(CollectionVersion collection, DocId docId, String cause, String remedy) {
    warnings.add(
        Notice.KEY_UNCHECKED,
        collection.name(),
        docId.text(),
        "This node no longer knows which keys it has written, and "
            + cause
            + ". If the key was written before, its older values can win there. "
            + remedy
            + ", or choose write-once",
        Cure.NONE);
  }

  /** Reports the documents that a peer has evicted with commits that this node lacks. */
  CompletionStage<Void> askAboutEvicted(
      PeerId peer, CollectionVersion collection, List<DocId> docIds, Executor workers) {
    List<ChainHeads> own =
        database.read(transaction ->
            docIds.stream()
                .flatMap(docId ->
                    transaction
                        .commits()
                        .tip(collection, docId)
                        .map(tip -> new ChainHeads(docId, tip.heads()))
                        .stream())
                .toList());
    if (own.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return checks
        .inquire(peer, collection.collectionId(), new Inquiry("", null, own))
        .thenAcceptAsync(
            response -> {
              for (int i = 0; i < own.size(); i++) {
                Inquiry.State state = response.states().get(i);
                if (state.presence() == Copy.Presence.EVICTED && lacksAny(state.heads())) {
                  forgotten(collection, own.get(i).docId());
                }
              }
            },
            workers);
  }

  private boolean lacksAny(List<Cid> commits) {
    return database.read(it -> commits.stream().anyMatch(cid -> it.commits().entry(cid).isEmpty()));
  }
}
