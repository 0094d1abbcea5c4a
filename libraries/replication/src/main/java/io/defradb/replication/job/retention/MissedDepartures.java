package io.defradb.replication.job.retention;

import io.defradb.db.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fetches the commits with which documents have left a device's flow while they were evicted. The
 * device ignores such a commit at that time, so the document would return as a part of the flow.
 */
public record MissedDepartures(DocumentReturns returns, CollectionVersion collection) {

  /**
   * Updates the stored ones among some documents from a connected keeper. Without one, the check of
   * the next connection does that. Reads the store.
   */
  public CompletionStage<Void> fetch(List<DocId> docIds) {
    List<PeerAddresses> keepers = returns.keepers(collection);
    return keepers.isEmpty() || !returns.host().isConnected(keepers.get(0).id())
        ? CompletableFuture.completedFuture(null)
        : fetch(docIds, keepers.get(0));
  }

  /** Updates the stored ones among some documents from a hub. Reads the store. */
  CompletionStage<Void> fetch(List<DocId> docIds, PeerAddresses hub) {
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    String flow =
        returns.database().read(it -> new RetentionRecords(it, collection).readable()).orElse("");
    if (flow.isEmpty() || flow.equals(Sharing.UNFILTERED)) {
      return done;
    }
    List<DocId> stored = new ArrayList<>(docIds);
    stored.removeAll(Set.copyOf(returns.absent(collection, docIds)));
    for (int i = 0; i < stored.size(); i += PullRequest.DOCUMENTS_MAX) {
      var request =
          new PullRequest.Heads(
              collection.collectionId(),
              stored.subList(i, Math.min(stored.size(), i + PullRequest.DOCUMENTS_MAX)));
      done =
          done.thenCompose(before -> returns.host().connect(hub))
              .thenCompose(connection -> new PullClient(connection).heads(request))
              .thenComposeAsync(
                  heads -> returns.fetchListed(collection, heads, hub), returns.workers());
    }
    return done;
  }
}
