package io.defradb.replication.protocol.push;

import io.defradb.db.account.Notice;
import io.defradb.db.local.RecordKind;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Retries the commits that wait for blocks or keys, and the announced commits for which this node
 * was too busy. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a commit whose retry fails stays pending
final class CommitRetries {
  private static final Logger LOG = Loggers.get("net");
  private static final int PENDING_MAX = RecordKind.WAIT_FOR_BLOCKS.max();

  /** Maximum number of postponed commits; beyond it, the oldest ones are dropped. */
  private static final int POSTPONED_MAX = 10_000;

  private final IncomingCommits incoming;
  private final MergeQueue merges;
  private final RetryRoundRobin roundRobin;
  private final EncryptedCommits encrypted;
  private final Executor workers;
  private final Task rounds;
  private final Warnings warnings;

  /** The oldest commit comes first. Guarded by this. */
  private final SequencedMap<Cid, Postponed> postponed = new LinkedHashMap<>();

  /**
   * A commit that a peer announced by gossip while this node was too busy. Unlike a pushed commit
   * it is not sent again.
   *
   * @param from the peer that has delivered the announcement
   */
  private record Postponed(ReportedCommit commit, PeerId from) {}

  CommitRetries(
      IncomingCommits incoming,
      MergeQueue merges,
      RetryRoundRobin roundRobin,
      EncryptedCommits encrypted,
      Scheduler scheduler,
      Warnings warnings) {
    this.warnings = warnings;
    this.incoming = incoming;
    this.merges = merges;
    this.roundRobin = roundRobin;
    this.encrypted = encrypted;
    this.workers = scheduler.workers();
    this.rounds = scheduler.task("Retrying pending commits", Backoff.LOCAL, this::runRound);
  }

  /** Queues a commit for a later round if it failed with BUSY, and returns whether it did. */
  boolean postponeIfBusy(ReportedCommit commit, PeerId from, @Nullable Throwable failure) {
    boolean isBusy = failure instanceof DefraException known && known.code() == ErrorCode.BUSY;
    if (isBusy) {
      synchronized (this) {
        if (postponed.size() >= POSTPONED_MAX) {
          removeOldestPostponed();
        }
        postponed.put(commit.cid(), new Postponed(commit, from));
      }
    }
    return isBusy;
  }

  private synchronized @Nullable Postponed removeOldestPostponed() {
    return postponed.isEmpty() ? null : postponed.pollFirstEntry().getValue();
  }

  /** Requests a round of retries. */
  void schedule() {
    rounds.request();
  }

  private CompletionStage<Outcome> runRound() {
    nextPendingCommits().forEach(this::retry);
    encrypted.retry();
    for (int i = 0; i < RetryRoundRobin.LENGTH; i++) {
      receiveNextPostponed();
    }
    return Outcome.DONE.now();
  }

  /**
   * Retries a commit, and then the next pending one, because many may have waited for the same
   * peer.
   */
  private void retry(PendingCommit pendingCommit) {
    ReportedCommit reportedCommit = ReportedCommit.again(pendingCommit);
    incoming
        .receive(reportedCommit, reportedCommit.owner(), List.of())
        .thenRunAsync(
            () -> roundRobin.next(PendingCommit.Reason.BLOCKS, 1).forEach(this::retry), workers);
  }

  /** Receives a postponed commit, and then the next one unless this node is busy again. */
  private void receiveNextPostponed() {
    Postponed next = removeOldestPostponed();
    if (next != null) {
      incoming
          .receive(next.commit(), next.from(), List.of())
          .whenComplete((done, failure) -> {
            if (!postponeIfBusy(next.commit(), next.from(), failure)) {
              receiveNextPostponed();
            }
          });
    }
  }

  /** Returns the next commits that wait for blocks. */
  private List<PendingCommit> nextPendingCommits() {
    int dropped = merges.pending().expire(PENDING_MAX);
    if (dropped > 0) {
      LOG.atWarn()
          .addKeyValue("Count", dropped)
          .log("Dropped pending commits that no peer could provide");
      warnings.add(Notice.DROPPED_COMMITS, dropped);
    }
    return roundRobin.next(PendingCommit.Reason.BLOCKS, RetryRoundRobin.LENGTH);
  }
}
