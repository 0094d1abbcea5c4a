package io.defradb.replication.job.check;

import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.Sharing;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Checks and heals what the regular head exchange leaves out: flows, and replicators with a filter
 * or with evictions. Its {@link Reconcilers} decide when. Thread-safe and non-blocking.
 */
public final class SelfChecks implements ConnectionListener {
  /** More unsent log entries are a backlog. Each makes the peer list a range of documents. */
  private static final int BACKLOG_ENTRIES = 8;

  private final CheckContext context;
  private final Reconcilers reconcilers;
  private final Scheduler scheduler;

  public SelfChecks(CheckContext context, Reconcilers reconcilers, Scheduler scheduler) {
    this.reconcilers = reconcilers;
    this.context = context;
    this.scheduler = scheduler;
  }

  /** Starts to check the peers that connect. */
  public void start() {
    context.followed().onCaughtUp(this::watch);
    context.host().listen(this);
  }

  /** A node with flows checks the peers that it follows, and not those that it only serves. */
  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (protocols.contains(ExchangeProtocol.CHECK_ID) && !context.rules().flows().hasFlows()) {
      watch(connection.remotePeer());
    }
  }

  private void watch(PeerId peer) {
    if (reconcilers.add(peer, Question.CHECK, () -> run(peer))) {
      reconcilers.note(peer, Occasion.DOUBT);
    }
  }

  /** Brings the check of flows forward, because one side has truncated or dropped a collection. */
  public void checkAfterRemoval(PeerId peer) {
    if (context.rules().flows().hasFlows()) {
      reconcilers.note(peer, Occasion.DOUBT);
    }
  }

  private CompletionStage<Answer> run(PeerId peer) {
    if (!context.host().peers().protocols(peer).contains(ExchangeProtocol.CHECK_ID)) {
      return Answer.NOTHING.now();
    }
    List<CollectionCheck> checks = new ArrayList<>();
    boolean hasBacklog =
        context.followed().isBehind(peer)
            || (context.replicators().peers().contains(peer) && context.isRecovering().test(peer));
    try (Transaction transaction = context.gate().database().begin(true)) {
      var progress = new PushProgress(transaction, peer);
      var options = new CheckOptions(CheckOptions.Mode.HEAL, 0);
      for (CollectionVersion collection : transaction.catalog().active()) {
        Expectation expected = expectation(transaction, peer, collection, progress);
        if (expected != null) {
          checks.add(new CollectionCheck(context, peer, collection, expected, options));
          hasBacklog |= hasBacklog(transaction, progress, collection.collectionId());
        }
      }
    }
    return hasBacklog && reconcilers.mayPostpone(peer) ? Answer.BUSY.now() : runAll(peer, checks);
  }

  private static boolean hasBacklog(Transaction transaction, PushProgress progress, String id) {
    return progress.filters().containsKey(id)
        && (progress.backfill(id) != null
            || transaction.log().newestSeq() - progress.position(id) > BACKLOG_ENTRIES);
  }

  /** Returns {@code null} for a collection that is not checked. */
  private @Nullable Expectation expectation(
      Transaction transaction, PeerId peer, CollectionVersion collection, PushProgress progress) {
    Expectation flow = Expectation.ofFlow(context.rules(), peer, collection);
    String filter = progress.filters().get(collection.collectionId());
    if (flow.isFlow() && flow.sent().isEmpty() && flow.received().isEmpty()) {
      return transaction.commits().hasDocuments(collection)
              || PeerChecks.hasUnreturned(transaction, collection)
          ? flow
          : null;
    }
    if (flow.isFlow()) {
      return filter == null && !flow.sent().isEmpty()
          ? new Expectation(flow.basis(), "", flow.received()) // the peer does not accept pushes
          : flow;
    }
    boolean hasEvicted = new Forgotten(transaction, collection).hasEvictedConfirmed();
    return filter != null && (hasEvicted || !filter.equals(Sharing.UNFILTERED))
        ? new Expectation(Expectation.Basis.REPLICATOR, filter, "")
        : null;
  }

  /** Runs the checks one after the other, also after a failure. */
  private CompletionStage<Answer> runAll(PeerId peer, List<CollectionCheck> checks) {
    CompletionStage<Boolean> last = CompletableFuture.completedFuture(true);
    for (CollectionCheck check : checks) {
      last =
          last.thenCompose(isComplete ->
              ExchangeProtocol.unlessUnknown(
                      check.run().thenApply(report -> isComplete && !check.hasUnrepaired()),
                      isComplete)
                  .exceptionally(failure -> {
                    scheduler.report("Checking a peer", peer, Outcome.failed(failure));
                    return false;
                  }));
    }
    return last.thenApply(isComplete -> {
      reconcilers.charge(
          peer,
          checks.stream().map(CollectionCheck::scanTime).reduce(Duration.ZERO, Duration::plus),
          checks.stream().mapToLong(CollectionCheck::countNamed).sum());
      return isComplete ? Answer.SETTLED : Answer.OPEN;
    });
  }
}
