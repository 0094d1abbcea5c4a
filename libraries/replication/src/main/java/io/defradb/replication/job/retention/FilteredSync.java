package io.defradb.replication.job.retention;

import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.db.retention.EvictionAudit;
import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the documents that match a filter, evicted documents included. It asks so many keepers
 * that one of them has confirmed each document, or else all that respond. After evictions it also
 * asks the other connected keepers, because a keeper may have been restored, and fails while the
 * account has evicted documents that no reachable keeper has, or if the keepers have evicted
 * documents, too, or if some are with a former group. Use an instance once.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure completes the result
public final class FilteredSync {
  private final DocumentReturns returns;
  private final CollectionVersion collection;
  private final String filter;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private final List<PeerAddresses> sources = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private int needed;

  /** Whether this node has left documents of the collection to keepers. */
  private boolean hasEvicted;

  private boolean isAudited;

  /** Whether the current source has evicted documents itself, so that its list may lack some. */
  private boolean isForgetting;

  /** Whether a source that has evicted nothing has listed its documents. */
  private boolean hasWholeList;

  /** The greatest number of documents that a source has listed; -1 = none has listed all. */
  private long countMax = -1;

  private long count;

  /** Whether a document that the current source has listed has not arrived. */
  private boolean isIncomplete;

  /** {@code filter} has JSON conditions. */
  public FilteredSync(DocumentReturns returns, CollectionVersion collection, String filter) {
    this.returns = returns;
    this.collection = collection;
    this.filter = filter;
  }

  /**
   * Returns the number of listed documents once this node has them all. Cancelling the result ends
   * the sync. Reads the store.
   */
  public CompletableFuture<Long> start() {
    sources.addAll(returns.sources(collection));
    try (Transaction transaction = returns.database().begin(true)) {
      var records = new RetentionRecords(transaction, collection);
      RetentionPolicy policy = records.policy();
      needed = Math.max(1, records.keepers().size() - (policy == null ? 1 : policy.quorum()) + 1);
      hasEvicted = records.get(Figure.EVICTED_DOCUMENTS) > 0 && !records.keepers().isEmpty();
    }
    nextSource();
    return result;
  }

  private void nextSource() {
    count = 0;
    isIncomplete = false;
    isForgetting = false;
    if (result.isDone()) {
      return;
    }
    PeerAddresses source =
        sources.stream()
            .filter(it -> needed > 0 || (hasEvicted && returns.host().isConnected(it.id())))
            .findFirst()
            .orElse(null);
    if (source != null) {
      sources.remove(source);
      read(source, Bytes.EMPTY);
    } else if (countMax < 0) {
      result.completeExceptionally(
          new DefraException(
              ErrorCode.UNAVAILABLE,
              "cannot fetch the documents: "
                  + (errors.isEmpty() ? "no peer is connected" : String.join("; ", errors))));
    } else if (!hasEvicted) {
      result.complete(countMax);
    } else {
      CompletableFuture.completedFuture(null)
          .thenComposeAsync(started -> verify(), returns.workers())
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  result.completeExceptionally(Causes.of(failure));
                }
              });
    }
  }

  /** Waits for the audit, which may connect further keepers, and then reports its findings. */
  private CompletionStage<Void> verify() {
    if (!hasWholeList
        && returns.database().read(it -> RetentionRecords.lacksEvicted(it, collection))) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the result may be incomplete, because every reachable keeper has evicted documents of the collection, too. Only Kafka has those. The others have arrived",
          "Count",
          countMax);
    }
    if (!isAudited) {
      isAudited = true;
      return returns.retention().audit(collection, needed > 0).thenRun(this::nextSource);
    }
    List<String> losses = returns.database().read(it -> EvictionAudit.losses(it, collection));
    if (!losses.isEmpty()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the result may be incomplete, because no reachable keeper has some evicted documents. The others have arrived. To fetch without this error, acknowledge the entry in the status: "
              + String.join(" ", losses));
    }
    if (returns.database().read(it -> EvictionAudit.hasLeftDocuments(it, collection))) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the result may be incomplete, because some evicted documents are with the hubs of this node's former group. Query them there. The others have arrived",
          "Count",
          countMax);
    }
    result.complete(countMax);
    return CompletableFuture.completedFuture(null);
  }

  private void read(PeerAddresses source, Bytes position) {
    var selections = List.of(new PullRequest.Selection(collection.collectionId(), filter));
    returns
        .host()
        .connect(source)
        .thenCompose(
            connection ->
                new PullClient(connection)
                    .changes(new PullRequest.Changes(selections, position, Duration.ZERO)))
        .thenComposeAsync(
            page -> {
              PullPage.Part part = page.parts().get(0);
              if (!part.error().isEmpty()) {
                throw new DefraException(ErrorCode.UNAVAILABLE, part.error());
              }
              if (!part.isListed()) {
                return CompletableFuture.<Runnable>completedFuture(
                    () -> readOwn(source, ChainHeads.COLLECTION));
              }
              Runnable next =
                  page.isMore() ? () -> read(source, page.position()) : () -> endFlow(source);
              return fetch(source, part.matching()).thenApply(done -> next);
            },
            returns.workers())
        .whenComplete(this::proceed);
  }

  /**
   * Continues outside the source's flow. Release 1eb69326 lists nothing there, and has no checks.
   */
  private void endFlow(PeerAddresses source) {
    if (hasEvicted
        && returns.host().peers().protocols(source.id()).contains(ExchangeProtocol.CHECK_ID)) {
      readOwn(source, ChainHeads.COLLECTION);
    } else {
      endSource();
    }
  }

  /** Reads the documents that no flow of the source sends to this node. */
  private void readOwn(PeerAddresses source, DocId from) {
    returns
        .listOwn(
            source, new KeeperRequest.Listing(collection.collectionId(), filter, from, List.of()))
        .thenComposeAsync(
            page -> {
              DocId next = page.next();
              if (next != null && next.compareTo(from) <= 0) {
                throw ChainCodec.fault();
              }
              isForgetting |= page.hasEvicted();
              Runnable step = next == null ? this::endSource : () -> readOwn(source, next);
              return fetch(source, page.documents())
                  .thenComposeAsync(done -> bringBack(source, page.others()), returns.workers())
                  .thenApply(done -> step);
            },
            returns.workers())
        .whenComplete(this::proceed);
  }

  /** Fetches a page. A document that cannot return keeps no other document away. */
  private CompletionStage<Void> fetch(PeerAddresses source, List<ChainHeads> listed) {
    count += listed.size();
    Map<Boolean, List<ChainHeads>> byEviction =
        returns
            .database()
            .read(
                it ->
                    listed.stream()
                        .collect(Collectors.partitioningBy(chain -> isEvicted(it, chain))));
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (List<ChainHeads> part : byEviction.values()) {
      done =
          done.thenComposeAsync(
                  any -> returns.fetchListed(collection, part, source), returns.workers())
              .exceptionally(this::noteIncomplete);
    }
    return done;
  }

  private boolean isEvicted(Transaction transaction, ChainHeads chain) {
    return !chain.isCollection()
        && transaction.markers().of(collection.collectionId(), chain.docId()).eviction() != null;
  }

  /** Brings back the evicted ones among documents that may match, and counts those that do. */
  private CompletionStage<Void> bringBack(PeerAddresses source, List<DocId> docIds) {
    if (docIds.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return returns
        .bringBack(collection, docIds, returns.keepers(collection))
        .exceptionally(this::noteIncomplete)
        .thenComposeAsync(
            done -> new MissedDepartures(returns, collection).fetch(docIds, source),
            returns.workers())
        .exceptionally(this::noteIncomplete)
        .thenRunAsync(
            () -> count += returns.retention().countMatching(collection, filter, docIds),
            returns.workers());
  }

  private @Nullable Void noteIncomplete(Throwable failure) {
    if (!isIncomplete) {
      isIncomplete = true;
      errors.add(KeeperClient.describe(failure));
    }
    return null;
  }

  private void endSource() {
    if (!isIncomplete) {
      countMax = Math.max(countMax, count);
      hasWholeList |= !isForgetting;
      needed -= isForgetting && hasEvicted ? 0 : 1;
    }
    nextSource();
  }

  private void proceed(Runnable next, @Nullable Throwable failure) {
    if (failure != null) {
      errors.add(KeeperClient.describe(failure));
      nextSource();
    } else if (!result.isDone()) {
      next.run();
    }
  }
}
