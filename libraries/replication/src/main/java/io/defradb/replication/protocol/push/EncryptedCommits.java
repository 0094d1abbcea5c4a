package io.defradb.replication.protocol.push;

import io.defradb.db.MergeOutcome;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PendingCommit;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Requests the missing keys of encrypted commits from peers, and merges those commits once the keys
 * arrive. The commits are already stored completely. Thread-safe and non-blocking.
 */
final class EncryptedCommits {
  private static final Logger LOG = Loggers.get("net");

  /** Keys per request; the chain of a collection can need those of a million documents. */
  private static final int KEYS_AT_ONCE = 1_000;

  private final MergeQueue merges;
  private final PeerMerges peerMerges;
  private final RetryRoundRobin roundRobin;
  private final KeySource keys;
  private final Task retries;

  EncryptedCommits(
      MergeQueue merges,
      PeerMerges peerMerges,
      RetryRoundRobin roundRobin,
      KeySource keys,
      Scheduler scheduler) {
    this.merges = merges;
    this.peerMerges = peerMerges;
    this.roundRobin = roundRobin;
    this.keys = keys;
    this.retries = scheduler.task("Retrying encrypted commits", Backoff.LOCAL, this::runRound);
  }

  /**
   * Retries the next waiting commits. While some of them can be applied, the next ones follow
   * immediately, because many may have waited for the first peer with keys.
   */
  void retry() {
    retries.request();
  }

  private CompletionStage<Outcome> runRound() {
    return mergeAll(roundRobin.next(PendingCommit.Reason.KEYS, RetryRoundRobin.LENGTH))
        .thenApply(isAnyApplied -> isAnyApplied ? Outcome.AGAIN : Outcome.DONE);
  }

  /** Merges commits and returns whether any of them is applied now. */
  private CompletableFuture<Boolean> mergeAll(List<PendingCommit> pendingCommits) {
    return pendingCommits.stream()
        .map(this::mergeAgain)
        .reduce(
            CompletableFuture.completedFuture(false),
            (one, other) -> one.thenCombine(other, Boolean::logicalOr));
  }

  /** Merges a commit. Requests its keys first, unless one of them has arrived. */
  private CompletableFuture<Boolean> mergeAgain(PendingCommit pendingCommit) {
    MergeRequest request = MergeRequest.again(pendingCommit);
    return merges.pending().hasKeyOf(pendingCommit)
        ? merge(request).exceptionally(failure -> false)
        : mergeWithKeys(request, pendingCommit.missing()).toCompletableFuture();
  }

  /** Merges a commit and returns whether it is applied now. */
  private CompletableFuture<Boolean> merge(MergeRequest request) {
    return peerMerges
        .submit(request)
        .thenCompose(outcome ->
            switch (outcome) {
              case MergeOutcome.MissingKeys(var keys, _) -> mergeWithKeys(request, keys);
              case MergeOutcome.KeyWaitFull(var keys) -> mergeWithKeys(request, keys);
              default -> CompletableFuture.completedFuture(outcome instanceof MergeOutcome.Applied);
            })
        .toCompletableFuture();
  }

  /**
   * Requests keys for a complete commit and merges it if all of them arrive. Returns whether it is
   * applied now. Never fails.
   */
  CompletionStage<Boolean> mergeWithKeys(MergeRequest request, Set<Cid> missing) {
    return keys.fetch(missing.stream().sorted().limit(KEYS_AT_ONCE).collect(Collectors.toSet()))
        .thenCompose(
            haveArrived -> haveArrived ? merge(request) : CompletableFuture.completedFuture(false))
        .exceptionally(failure -> {
          LOG.atWarn()
              .addKeyValue("CID", request.cid())
              .setCause(failure)
              .log("Merging a commit after its keys arrived failed");
          return false;
        });
  }
}
