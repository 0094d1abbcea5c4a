package io.defradb.replication.job.restore;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.job.retention.DocumentReturns;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fetches documents when retention has freed space for them. A merge cannot wait at a size limit as
 * a local write does, so the fetch waits, and continues after a merge has met the limit, or a cut
 * of its document. Retention can itself wait for the recovery, so an empty fetch does not wait.
 */
record PacedFetch(DocumentReturns returns, PeerId peer, CollectionVersion collection) {
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** The budget of pauses. A failure while no space is being freed leaves a quarter of it. */
  private static final int PAUSES_MAX = 120;

  CompletionStage<List<FetchedDocument>> fetch(List<DocumentHeads> documents) {
    if (documents.isEmpty() || !returns.retention().capacity().isLimited(collection)) {
      return returns.fetcher().fetch(peer, collection, documents);
    }
    return isFreeing() ? fetchLater(documents, PAUSES_MAX) : attempt(documents, PAUSES_MAX);
  }

  private CompletionStage<List<FetchedDocument>> attempt(
      List<DocumentHeads> documents, int pauses) {
    return returns
        .fetcher()
        .fetch(peer, collection, documents)
        .thenComposeAsync(
            results ->
                pauses > 0 && results.stream().anyMatch(it -> !it.error().isEmpty())
                    ? fetchLater(documents, isFreeing() ? pauses : pauses / 4)
                    : CompletableFuture.completedFuture(results),
            returns.workers());
  }

  private CompletionStage<List<FetchedDocument>> fetchLater(
      List<DocumentHeads> documents, int pauses) {
    var paused = new CompletableFuture<Void>();
    returns.host().loop().schedule(PAUSE, () -> paused.complete(null));
    return paused.thenComposeAsync(
        done ->
            pauses > 1 && isFreeing()
                ? fetchLater(documents, pauses - 1)
                : attempt(documents, pauses - 1),
        returns.workers());
  }

  private boolean isFreeing() {
    return returns.retention().capacity().isFreeing(collection);
  }
}
