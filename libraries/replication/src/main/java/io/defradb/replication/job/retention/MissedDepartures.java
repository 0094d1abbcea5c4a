package io.defradb.replication.job.retention;

import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.replication.Sharing;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fetches the commits with which documents have left a device's flow while it lacked them. The
 * device ignores such a commit at that time, so the document would return as a part of the flow.
 */
public record MissedDepartures(DocumentReturns returns, CollectionVersion collection) {

  /**
   * Brings documents back like {@link DocumentReturns#bringBackOwn}, and updates all that are then
   * stored, because an earlier request may have ended between these steps. Writes the store.
   */
  public CompletionStage<List<DocId>> bringBack(List<DocId> docIds) {
    return returns
        .bringBackOwn(collection, docIds)
        .thenComposeAsync(absent -> fetch(docIds).thenApply(done -> absent), returns.workers());
  }

  /** Asks a connected keeper. Without one, the check of the next connection fetches the commits. */
  CompletionStage<Void> fetch(List<DocId> docIds) {
    List<PeerAddresses> keepers = returns.keepers(collection);
    return keepers.isEmpty() || !returns.host().isConnected(keepers.getFirst().id())
        ? CompletableFuture.completedFuture(null)
        : fetch(docIds, keepers.getFirst());
  }

  /** Updates documents from a hub, by the flow that retention has recorded. */
  CompletionStage<Void> fetch(List<DocId> docIds, PeerAddresses hub) {
    String flow =
        returns.database().read(it -> new RetentionRecords(it, collection).readable()).orElse("");
    return fetch(docIds, hub, flow);
  }

  /**
   * Updates the stored ones among some documents from a hub. Reads the store.
   *
   * @param flow the filter of the documents that the hub sends; empty = none
   */
  public CompletionStage<Void> fetch(List<DocId> docIds, PeerAddresses hub, String flow) {
    List<DocId> stored = new ArrayList<>(docIds);
    stored.removeAll(Set.copyOf(returns.absent(collection, docIds)));
    if (flow.isEmpty() || flow.equals(Sharing.UNFILTERED) || stored.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return returns
        .host()
        .connect(hub)
        .thenCompose(
            connection -> new PullClient(connection).heads(collection.collectionId(), stored))
        .thenComposeAsync(
            heads -> returns.fetchListed(collection, heads.offered(), hub), returns.workers());
  }
}
