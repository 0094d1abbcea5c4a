package io.defradb.replication.job.retention;

import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the documents that match a filter, evicted documents included. It asks so many keepers
 * that one of them has confirmed each document, or else all that respond. Use an instance once.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure completes the result
public final class FilteredSync {
  private final DocumentReturns returns;
  private final CollectionVersion collection;
  private final String filter;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private final Deque<PeerAddresses> sources = new ArrayDeque<>();
  private final List<String> errors = new ArrayList<>();
  private int needed;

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
    }
    nextSource();
    return result;
  }

  private void nextSource() {
    count = 0;
    isIncomplete = false;
    if (!sources.isEmpty() && needed > 0 && !result.isDone()) {
      read(sources.remove(), Bytes.EMPTY);
    } else if (countMax >= 0) {
      result.complete(countMax);
    } else {
      result.completeExceptionally(
          new DefraException(
              ErrorCode.UNAVAILABLE,
              "cannot fetch the documents: "
                  + (errors.isEmpty() ? "no peer is connected" : String.join("; ", errors))));
    }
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
              return fetch(
                  source,
                  part.matching(),
                  page.isMore() ? () -> read(source, page.position()) : null);
            },
            returns.workers())
        .whenComplete(this::proceed);
  }

  /** Reads from a source that sends none of the collection to this node, except its own commits. */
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
              return fetch(
                  source, page.documents(), next == null ? null : () -> readOwn(source, next));
            },
            returns.workers())
        .whenComplete(this::proceed);
  }

  /**
   * Fetches a page, and returns the next step. A document that cannot return does not keep those of
   * later pages away. {@code nextPage} is null after the last page.
   */
  private CompletionStage<Runnable> fetch(
      PeerAddresses source, List<ChainHeads> listed, @Nullable Runnable nextPage) {
    count += listed.size();
    return returns
        .fetchListed(collection, listed, source)
        .handle(
            (done, failure) -> {
              if (failure != null && !isIncomplete) {
                isIncomplete = true;
                errors.add(KeeperClient.describe(failure));
              }
              return nextPage == null ? this::endSource : nextPage;
            });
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
