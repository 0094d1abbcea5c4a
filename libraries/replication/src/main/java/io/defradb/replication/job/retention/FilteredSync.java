package io.defradb.replication.job.retention;

import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.EvictionAudit;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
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
import io.defradb.replication.gate.reader.WrittenDocuments;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the documents that match a filter, evicted documents included. It asks so many keepers
 * that one of them has confirmed each document, or else all that respond. After evictions it also
 * asks the other connected keepers, because a keeper may have been restored, and fails if an
 * evicted document that may match cannot return. Use an instance once.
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
      hasEvicted =
          new Forgotten(transaction, collection).hasEvictedConfirmed()
              && !records.keepers().isEmpty();
    }
    nextSource();
    return result;
  }

  private void nextSource() {
    count = 0;
    isIncomplete = false;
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
          .whenComplete((done, failure) -> {
            if (failure != null) {
              result.completeExceptionally(Causes.of(failure));
            }
          });
    }
  }

  /** Waits for the audit, which may connect further keepers, and then reports its findings. */
  private CompletionStage<Void> verify() {
    if (!isAudited) {
      isAudited = true;
      return returns.retention().audit(collection, needed > 0).thenRun(this::nextSource);
    }
    Optional<String> cause =
        returns.database().read(it -> EvictionAudit.whyIncomplete(it, collection));
    if (cause.isPresent()) {
      throw incomplete(cause.get());
    }
    return new UnlistedDocuments(returns, collection, filter)
        .bringBack()
        .thenAccept(matching -> result.complete(countMax + matching));
  }

  private static DefraException incomplete(String cause) {
    return new DefraException(
        ErrorCode.UNAVAILABLE,
        "the available documents have arrived, but the result may be incomplete, because " + cause);
  }

  private void read(PeerAddresses source, Bytes position) {
    var selections = List.of(new PullRequest.Selection(collection.collectionId(), filter));
    returns
        .host()
        .connect(source)
        .thenCompose(connection ->
            new PullClient(connection)
                .changes(new PullRequest.Changes(selections, position, Duration.ZERO)))
        .thenComposeAsync(
            page -> {
              PullPage.Part part = page.parts().getFirst();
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

  /** Continues outside the source's flow. */
  private void endFlow(PeerAddresses source) {
    if (hasEvicted && returns.listsOwn(source)) {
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
              Runnable step = next == null ? this::endSource : () -> readOwn(source, next);
              return fetch(source, page.documents())
                  .thenComposeAsync(done -> bringBack(source, page.others()), returns.workers())
                  .thenRunAsync(() -> requireWholeList(page), returns.workers())
                  .thenApply(done -> step);
            },
            returns.workers())
        .whenComplete(this::proceed);
  }

  /** Throws at the last page if the source may have evicted a document that this node lacks. */
  private void requireWholeList(WrittenDocuments page) {
    if (hasEvicted
        && page.next() == null
        && page.hasEvicted()
        && returns.database().read(it -> new Forgotten(it, collection).lacksEvicted())) {
      throw incomplete(
          "the keeper has evicted documents of the collection, too. Only Kafka has those");
    }
  }

  /** Fetches a page. A document that cannot return keeps no other document away. */
  private CompletionStage<Void> fetch(PeerAddresses source, List<ChainHeads> listed) {
    count += listed.size();
    Map<Boolean, List<ChainHeads>> byEviction =
        returns
            .database()
            .read(it ->
                listed.stream().collect(Collectors.partitioningBy(chain -> isEvicted(it, chain))));
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (List<ChainHeads> part : byEviction.values()) {
      done =
          done.thenComposeAsync(
                  _ -> returns.fetchListed(collection, part, source), returns.workers())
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
      needed--;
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
