package io.defradb.replication.job.retention;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fetches the documents that match a filter on the first keeper or peer that lists them, evicted
 * documents included. Use an instance once.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure completes the result
public final class FilteredSync {
  private final DocumentReturns returns;
  private final CollectionVersion collection;
  private final List<PullRequest.Selection> selections;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private final Deque<PeerAddresses> sources = new ArrayDeque<>();
  private long count;

  /** {@code filter} has JSON conditions. */
  public FilteredSync(DocumentReturns returns, CollectionVersion collection, String filter) {
    this.returns = returns;
    this.collection = collection;
    this.selections = List.of(new PullRequest.Selection(collection.collectionId(), filter));
  }

  /**
   * Returns the number of listed documents once this node has them all. Cancelling the result ends
   * the sync. Reads the store.
   */
  public CompletableFuture<Long> start() {
    sources.addAll(returns.sources(collection));
    nextSource("no peer is connected");
    return result;
  }

  private void nextSource(String lastError) {
    count = 0;
    if (sources.isEmpty()) {
      result.completeExceptionally(
          new DefraException(ErrorCode.UNAVAILABLE, "cannot fetch the documents: " + lastError));
    } else {
      read(sources.remove(), Bytes.EMPTY);
    }
  }

  private void read(PeerAddresses source, Bytes position) {
    returns
        .host()
        .connect(source)
        .thenCompose(
            connection ->
                new PullClient(connection)
                    .changes(new PullRequest.Changes(selections, position, Duration.ZERO)))
        .thenComposeAsync(
            page -> fetch(source, page.parts().get(0)).thenApply(done -> page), returns.workers())
        .whenComplete(
            (page, failure) -> {
              if (failure != null) {
                nextSource(KeeperClient.describe(failure));
              } else if (page.isMore() && !result.isDone()) {
                read(source, page.position());
              } else {
                result.complete(count);
              }
            });
  }

  private CompletionStage<Void> fetch(PeerAddresses source, PullPage.Part part) {
    if (!part.isListed() || !part.error().isEmpty()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          part.error().isEmpty()
              ? "the peer does not list the collection to this node"
              : part.error());
    }
    List<ChainHeads> listed = part.matching();
    count += listed.size();
    return returns
        .bringBack(collection, listed.stream().map(ChainHeads::docId).toList(), List.of(source))
        .thenComposeAsync(
            done ->
                returns
                    .fetcher()
                    .fetch(
                        source.id(),
                        collection,
                        listed.stream()
                            .filter(chain -> !chain.isCollection())
                            .map(chain -> DocumentHeads.of(chain.docId(), chain.heads()))
                            .toList()),
            returns.workers())
        .thenAccept(
            results -> {
              for (FetchedDocument document : results) {
                if (document.state() != FetchedDocument.State.APPLIED) {
                  throw new DefraException(
                      ErrorCode.UNAVAILABLE,
                      document.error().isEmpty()
                          ? "this node lacks the encryption key"
                          : document.error(),
                      "DocID",
                      document.docId());
                }
              }
            });
  }
}
