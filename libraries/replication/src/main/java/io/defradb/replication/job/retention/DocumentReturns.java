package io.defradb.replication.job.retention;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.reader.WrittenDocuments;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Brings evicted documents back with the history that they had. Its methods read and write the
 * store. Thread-safe.
 *
 * @param fetcher fetches documents whatever their age
 * @param checkPeers requests a check. A state that the keepers have lost can return from another
 *     node, and only a check then returns it to them, or reports that they still lack it
 */
public record DocumentReturns(
    Host host,
    Database database,
    Retention retention,
    DocumentFetcher fetcher,
    Runnable checkPeers,
    Predicate<PeerId> isAdmitted,
    Executor workers) {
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

  /**
   * Returns the peers to ask for a user's request: the keepers, or some connected peers if the
   * collection never had any. While no keeper is connected, the result names their known addresses,
   * so that the host dials them despite the backoff of earlier failures.
   */
  public List<PeerAddresses> sources(CollectionVersion collection) {
    List<PeerAddresses> keepers = keepers(collection);
    if (keepers.isEmpty()) {
      return host.connectedPeers().stream()
          .filter(isAdmitted)
          .limit(PEERS_MAX)
          .map(peer -> new PeerAddresses(peer, List.of()))
          .toList();
    }
    return host.isConnected(keepers.getFirst().id())
        ? keepers
        : keepers.stream()
            .map(it -> it.and(new PeerAddresses(it.id(), host.peers().addresses(it.id()))))
            .toList();
  }

  /**
   * Brings back the evicted documents among some documents, from the first source that has them.
   * Fails with UNAVAILABLE if one stays evicted.
   */
  public CompletionStage<Void> bringBack(
      CollectionVersion collection, List<DocId> docIds, List<PeerAddresses> sources) {
    boolean mayBeLost = !areKept(collection, docIds);
    return attempt(collection, docIds, sources, "", true)
        .whenComplete((done, failure) -> {
          if (mayBeLost) {
            checkPeers.run();
          }
        });
  }

  private boolean areKept(CollectionVersion collection, List<DocId> docIds) {
    try (Transaction transaction = database.begin(true)) {
      return docIds.stream()
          .map(docId -> transaction.markers().of(collection.collectionId(), docId).eviction())
          .allMatch(marker -> marker == null || marker.custody() == Eviction.Custody.KEPT);
    }
  }

  /**
   * Brings documents back like {@link #bringBack}. For those without a marker, it fetches the last
   * state that this node has written. Returns the documents that are still absent, or fails with
   * the cause if a source has listed one of them.
   */
  public CompletionStage<List<DocId>> bringBackOwn(
      CollectionVersion collection, List<DocId> docIds) {
    List<PeerAddresses> sources = sources(collection);
    var failure = new AtomicReference<Throwable>();
    CompletionStage<Void> done = bringBack(collection, docIds, sources);
    for (PeerAddresses source : sources) {
      for (int i = 0; i < docIds.size(); i += WrittenDocuments.DOCUMENTS_MAX) {
        List<DocId> part =
            docIds.subList(i, Math.min(docIds.size(), i + WrittenDocuments.DOCUMENTS_MAX));
        done =
            done.thenComposeAsync(
                before -> fetchOwn(collection, absent(collection, part), source, failure::set),
                workers);
      }
    }
    return done.thenApplyAsync(all -> absent(collection, docIds), workers)
        .thenCompose(absent ->
            absent.isEmpty() || failure.get() == null
                ? CompletableFuture.completedFuture(absent)
                : CompletableFuture.failedFuture(failure.get()));
  }

  /** Never fails, because another source may have the documents. */
  private CompletionStage<Void> fetchOwn(
      CollectionVersion collection,
      List<DocId> docIds,
      PeerAddresses source,
      Consumer<Throwable> onFetchFailure) {
    var request =
        new KeeperRequest.Listing(
            collection.collectionId(), Sharing.UNFILTERED, ChainHeads.COLLECTION, docIds);
    return docIds.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : listOwn(source, request)
            .thenComposeAsync(
                page ->
                    fetchListed(collection, page.documents(), source)
                        .whenComplete((done, failure) ->
                            Optional.ofNullable(failure).ifPresent(onFetchFailure)),
                workers)
            .exceptionally(failure -> null);
  }

  /** Returns whether a source supports {@link #listOwn}. A Go node does not. */
  boolean listsOwn(PeerAddresses source) {
    return host.peers().protocols(source.id()).contains(ExchangeProtocol.CHECK_ID);
  }

  CompletionStage<WrittenDocuments> listOwn(PeerAddresses source, KeeperRequest.Listing request) {
    return new KeeperClient(host)
        .send(source, request)
        .thenApply(WrittenDocuments::decode)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                new DefraException(
                    ErrorCode.UNAVAILABLE,
                    "no flow sends the collection to this node, and the peer does not list what this node has written. Fetch the documents by DocID. "
                        + KeeperClient.describe(failure))));
  }

  /** Fetches documents with heads that a source has named, also if they are evicted. */
  public CompletionStage<List<FetchedDocument>> fetchRequested(
      CollectionVersion collection, List<DocumentHeads> documents, PeerAddresses source) {
    // The source may have an older state of a document than another keeper has confirmed.
    List<PeerAddresses> sources = new ArrayList<>(List.of(source));
    keepers(collection).stream().filter(it -> !it.id().equals(source.id())).forEach(sources::add);
    return bringBack(
            collection, documents.stream().map(it -> new DocId(it.docId())).toList(), sources)
        .thenComposeAsync(done -> fetcher.fetch(source.id(), collection, documents), workers);
  }

  /** Fetches the documents that a source has listed. Fails unless all are applied. */
  CompletionStage<Void> fetchListed(
      CollectionVersion collection, List<ChainHeads> listed, PeerAddresses source) {
    List<DocumentHeads> documents =
        listed.stream()
            .filter(chain -> !chain.isCollection())
            .map(chain -> DocumentHeads.of(chain.docId(), chain.heads()))
            .toList();
    return fetchRequested(collection, documents, source)
        .thenAcceptAsync(
            results -> {
              for (FetchedDocument document : results) {
                if (document.state() != FetchedDocument.State.APPLIED) {
                  throw new DefraException(
                      ErrorCode.UNAVAILABLE,
                      document.error().isEmpty()
                          ? "this node lacks the encryption key"
                          : explain(collection, document.error()),
                      "DocID",
                      document.docId());
                }
              }
            },
            workers);
  }

  /** Returns the documents that this node does not store, among some documents. */
  public List<DocId> absent(CollectionVersion collection, List<DocId> docIds) {
    try (Transaction transaction = database.begin(true)) {
      return docIds.stream()
          .filter(docId -> transaction.commits().tip(collection, docId).isEmpty())
          .toList();
    }
  }

  /**
   * Asks the first source, and continues with the documents that are still evicted.
   *
   * @param mayRepeat whether a source is asked again if it has sent them in vain. That happens when
   *     a concurrent request for the same document gives up its return
   */
  private CompletionStage<Void> attempt(
      CollectionVersion collection,
      List<DocId> docIds,
      List<PeerAddresses> sources,
      String errors,
      boolean mayRepeat) {
    List<DocumentHeads> evicted =
        ConflictRetry.OWN.run(() -> mark(collection, docIds, !sources.isEmpty()));
    if (evicted.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (sources.isEmpty()) {
      List<DocId> lost = retention.releaseLost(collection, docIds);
      return CompletableFuture.failedFuture(
          new DefraException(
              ErrorCode.UNAVAILABLE,
              "the document was evicted, and no keeper has returned its history: "
                  + (!lost.isEmpty()
                      ? "its last state is lost, or is with the hubs of a former group. Repeat the request for an older state, or create it again"
                      : errors.isEmpty() ? "no peer is connected" : explain(collection, errors)),
              "DocID",
              lost.isEmpty() ? evicted.getFirst().docId() : lost.getFirst().text()));
    }
    return host.connect(sources.get(0))
        .thenComposeAsync(
            connection -> fetcher.fetch(connection.remotePeer(), collection, evicted), workers)
        .handle((results, failure) ->
            failure != null
                ? KeeperClient.describe(failure)
                : results.stream()
                    .map(FetchedDocument::error)
                    .max(Comparator.naturalOrder())
                    .orElse(""))
        .thenComposeAsync(
            error -> {
              List<DocId> asked = evicted.stream().map(it -> new DocId(it.docId())).toList();
              if (error.isEmpty() && mayRepeat) {
                return attempt(collection, asked, sources, errors, false);
              }
              String cause =
                  error.isEmpty()
                      ? "it was evicted again, or this node lacks its encryption key"
                      : error;
              return attempt(
                  collection,
                  asked,
                  sources.subList(1, sources.size()),
                  errors.isEmpty() ? cause : errors + "; " + cause,
                  mayRepeat);
            },
            workers);
  }

  /** Adds the limit of this node's flows to errors, because a hidden commit looks absent. */
  private String explain(CollectionVersion collection, String errors) {
    boolean isLimited =
        database
            .read(transaction -> new RetentionRecords(transaction, collection).readable())
            .filter(filter -> !filter.equals(Sharing.UNFILTERED))
            .isPresent();
    return isLimited && errors.contains("ipld: could not find")
        ? errors
            + ". A hub returns the changes of other members only while a flow sends the document down to this node. Add such a flow, or use the document at a hub"
        : errors;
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
          if (isReturning && !marker.isReturning()) {
            markers.put(marker.withState(Eviction.State.RETURNING));
          } else if (!isReturning && transaction.commits().tip(collection, docId).isEmpty()) {
            markers.put(marker.withState(Eviction.State.EVICTED));
          }
          evicted.add(DocumentHeads.of(docId, marker.heads()));
        }
      }
      transaction.commit();
    }
    return evicted;
  }
}
