package io.defradb.replication.headexchange;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The result of fetching missing documents from a peer during anti-entropy: a count of those
 * fetched, and a future count of those that other peers were already sending.
 *
 * @param now the documents that were fetched
 * @param later completes with the documents that other peers were sending at the same time. Those
 *     that did not arrive are then fetched, too
 */
record Fetched(FetchCount now, CompletionStage<FetchCount> later) {
  static final Fetched NOTHING =
      new Fetched(FetchCount.NONE, CompletableFuture.completedFuture(FetchCount.NONE));

  /** Completes when all documents were fetched. */
  CompletionStage<FetchCount> total() {
    return later.thenApply(now::plus);
  }
}
