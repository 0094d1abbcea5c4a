package io.defradb.replication.job.retention;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.marker.DocumentMarkers;
import io.defradb.db.marker.Eviction;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Brings evicted documents back with the history that they had. Its methods read and write the
 * store. Thread-safe.
 *
 * @param fetcher fetches documents whatever their age
 */
public record DocumentReturns(
    Host host, Database database, DocumentFetcher fetcher, Executor workers) {
  private static final int PEERS_MAX = 8;

  /** Returns the collection's keepers, the connected keepers first. */
  List<PeerAddresses> keepers(CollectionVersion collection) {
    try (Transaction transaction = database.begin(true)) {
      return new KeeperClient(host)
          .connectedFirst(new RetentionRecords(transaction, collection).keepers()).stream()
              .map(KeeperClient::parse)
              .toList();
    }
  }

  /** Returns the keepers, or some connected peers if the collection never had any. */
  public List<PeerAddresses> sources(CollectionVersion collection) {
    List<PeerAddresses> keepers = keepers(collection);
    return keepers.isEmpty()
        ? host.connectedPeers().stream()
            .limit(PEERS_MAX)
            .map(peer -> new PeerAddresses(peer, List.of()))
            .toList()
        : keepers;
  }

  /**
   * Brings back the evicted documents among some documents, from the first source that has them.
   * Fails with UNAVAILABLE if one stays evicted.
   */
  public CompletionStage<Void> bringBack(
      CollectionVersion collection, List<DocId> docIds, List<PeerAddresses> sources) {
    return attempt(collection, docIds, sources, "no peer is connected");
  }

  /** Returns the documents that this node does not store, among some documents. */
  public List<DocId> absent(CollectionVersion collection, List<DocId> docIds) {
    try (Transaction transaction = database.begin(true)) {
      return docIds.stream()
          .filter(docId -> transaction.commits().tip(collection, docId).isEmpty())
          .toList();
    }
  }

  private CompletionStage<Void> attempt(
      CollectionVersion collection,
      List<DocId> docIds,
      List<PeerAddresses> sources,
      String lastError) {
    List<DocumentHeads> evicted =
        ConflictRetry.OWN.run(() -> mark(collection, docIds, !sources.isEmpty()));
    if (evicted.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (sources.isEmpty()) {
      return CompletableFuture.failedFuture(
          new DefraException(
              ErrorCode.UNAVAILABLE,
              "the document was evicted, and no keeper has returned its history: " + lastError,
              "DocID",
              evicted.get(0).docId()));
    }
    return host.connect(sources.get(0))
        .thenComposeAsync(
            connection -> fetcher.fetch(connection.remotePeer(), collection, evicted), workers)
        .handle(
            (results, failure) ->
                failure != null
                    ? KeeperClient.describe(failure)
                    : results.stream()
                        .map(FetchedDocument::error)
                        .max(Comparator.naturalOrder())
                        .orElse(""))
        .thenComposeAsync(
            error -> attempt(collection, docIds, sources.subList(1, sources.size()), error),
            workers);
  }

  /** Begins or gives up the return of the documents that are still evicted, and returns them. */
  private List<DocumentHeads> mark(
      CollectionVersion collection, List<DocId> docIds, boolean isReturning) {
    List<DocumentHeads> evicted = new ArrayList<>();
    try (Transaction transaction = database.begin(false)) {
      for (DocId docId : docIds) {
        DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
        Eviction marker = markers.eviction();
        if (marker != null) {
          if (marker.state() == Eviction.State.CLEARING) {
            throw markers.clearing();
          }
          boolean isBegun = isReturning || transaction.commits().tip(collection, docId).isPresent();
          markers.put(
              marker.withState(isBegun ? Eviction.State.RETURNING : Eviction.State.EVICTED));
          evicted.add(DocumentHeads.of(docId, marker.heads()));
        }
      }
      transaction.commit();
    }
    return evicted;
  }
}
