package io.defradb.replication.job.restore;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.reader.SentPage;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.job.restore.RecoveryState.Phase;
import io.defradb.replication.job.restore.RecoveryState.Scope;
import io.defradb.replication.protocol.docsync.SentCommits;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.rpc.RpcException;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests of the recovery from one target, as its {@link RecoveryState} decides. It
 * stores a position in the target's log, up to which this node has all own commits that it needs.
 * An older copy of the store has an older position. Thread-safe and non-blocking.
 */
final class TargetRecovery {
  private static final String ACTIVITY = "Looking for lost commits";

  /** The backoff after a pass that could not fetch everything. */
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(40), Duration.ofHours(1));

  final PeerId peer;
  final RecoveryState state;
  final Task task;

  /** Completes when this run knows where it begins in the target's log. */
  final CompletableFuture<Boolean> started = new CompletableFuture<>();

  /** Whether no other target had completed the recovery when this target was added. */
  final boolean isFirst;

  private final Node node;
  private final SignedHeads.Search search;
  private final Database database;
  private final Executor workers;

  /** The newest position in any target's log when the first pass began. */
  private volatile @Nullable Bytes signedFrom;

  /**
   * What all targets share.
   *
   * @param onFetched is told of each fetch of listed commits
   */
  record Node(
      Host host,
      SentCommits sentCommits,
      CommitReturn commitReturn,
      ReturnedDeletions deletions,
      Scheduler scheduler,
      BooleanSupplier hasOneTarget,
      Consumer<PeerId> onFetched) {}

  TargetRecovery(Node node, PeerId peer, SignedHeads.Search search) {
    this.node = node;
    this.peer = peer;
    this.search = search;
    this.database = node.commitReturn.database();
    this.workers = node.scheduler.workers();
    this.isFirst = !node.deletions.hasEnded();
    this.state = new RecoveryState(isFirst, node.host.loop().nanoTime());
    this.task = node.scheduler.task(ACTIVITY, peer, BACKOFF, this::run);
  }

  /** Continues without waiting for the end of a backoff. */
  void resume() {
    state.resumed();
    task.requestUrgently(Duration.ZERO);
  }

  private CompletionStage<Outcome> run() {
    Phase phase = state.phase();
    if (phase == Phase.RECOVERED) {
      node.deletions.end(); // the disk may have been full at the end of the recovery
    }
    if (!isTarget() || (phase != Phase.LISTING && !node.host.isConnected(peer))) {
      return Outcome.Step.WAIT.now();
    }
    CompletionStage<Outcome> attempt =
        phase == Phase.RECOVERED
            ? advanceIfDue()
                .thenCompose(done -> state.phase() == phase ? Outcome.DONE.now() : recover())
            : recover();
    return attempt.exceptionally(failure -> { // The next poll repeats the attempt, as with an
      // unreachable peer.
      node.scheduler.report(ACTIVITY, peer, Outcome.failed(failure));
      return Outcome.Step.WAIT;
    });
  }

  private boolean isTarget() {
    return node.commitReturn.replicators().peers().contains(peer);
  }

  private CompletionStage<Outcome> recover() {
    return node.host
        .connect(new PeerAddresses(peer, List.of()))
        .thenComposeAsync(connection -> recoverConnected(), workers);
  }

  private CompletionStage<Outcome> recoverConnected() {
    Set<String> protocols = node.host.peers().protocols(peer);
    if (protocols.isEmpty()) {
      return Outcome.Step.WAIT.now(); // resumed when they are known
    }
    state.fetchBegun();
    boolean isListed = state.phase() == Phase.LISTING && protocols.contains(ExchangeProtocol.ID);
    return CompletableFuture.completedFuture(isListed)
        .thenCompose(canList -> canList ? fetchListed() : searchHeads())
        .whenComplete(
            (outcome, failure) -> state.fetchEnded(failure != null && !node.host.isConnected(peer)))
        .thenApplyAsync(
            outcome -> {
              if (outcome.equals(Outcome.DONE)) {
                node.deletions.end();
              }
              return outcome;
            },
            workers);
  }

  private CompletionStage<Outcome> searchHeads() {
    state.cannotList();
    started.complete(true);
    return search
        .next()
        .thenComposeAsync(own -> node.commitReturn.fetch(peer, own), workers)
        .thenApply(hasAll -> Outcome.DONE);
  }

  private CompletionStage<Outcome> fetchListed() {
    Bytes end = state.listEnd();
    return (end == null
            ? node.sentCommits.end(peer).thenApply(this::beginList)
            : CompletableFuture.completedFuture(end))
        .thenComposeAsync(this::readList, workers)
        .thenApply(this::endPass)
        .exceptionallyComposeAsync(
            failure ->
                RpcException.isUnknownMethod(failure)
                    ? searchHeads()
                    : CompletableFuture.failedFuture(failure),
            workers);
  }

  private Bytes beginList(SentPage end) {
    state.listBegun(scopeOf(end), end.position());
    return end.position();
  }

  /**
   * Reads what this node has delivered to the peer, and with {@link #isFirst} also what it has
   * signed.
   */
  private CompletionStage<Boolean> readList(Bytes end) {
    // Another target can end the recovery, and then only this list reveals a repeated creation.
    if (!state.listsEarlierRunsOnly() || node.hasOneTarget.getAsBoolean()) {
      started.complete(true);
    }
    if (!isFirst) {
      // The other target has listed what it has relayed, which can be a whole history.
      return readFitting(from -> node.sentCommits.delivered(peer, from, end));
    }
    Bytes known = signedFrom;
    Bytes newest =
        known == null
            ? database.read(it -> new RecoveryRecords(it.local()).newestPosition())
            : known;
    signedFrom = newest;
    return readFitting(from -> node.sentCommits.between(peer, from, end, newest));
  }

  private CompletionStage<Boolean> readFitting(Function<Bytes, CompletionStage<SentPage>> pages) {
    var room = new RecoveryRoom(returns(), peer, pages);
    return readPages(room.isLimited() ? room::page : pages, position(), true);
  }

  private Outcome endPass(boolean hasAll) {
    state.passed(hasAll);
    started.complete(true);
    return hasAll ? Outcome.DONE : Outcome.RETRY;
  }

  /**
   * Fetches what is lost of all pages after a position. The stored position stays before the first
   * commit that did not return. Returns whether all have returned.
   */
  private CompletionStage<Boolean> readPages(
      Function<Bytes, CompletionStage<SentPage>> pages, Bytes after, boolean hadAll) {
    return pages
        .apply(after)
        .thenComposeAsync(
            page ->
                returns()
                    .fetch(peer, node.commitReturn.wanted(page))
                    .thenComposeAsync(
                        hasAll -> continueAfter(page, after, pages, hadAll && hasAll), workers),
            workers);
  }

  private CompletionStage<Boolean> continueAfter(
      SentPage page,
      Bytes after,
      Function<Bytes, CompletionStage<SentPage>> pages,
      boolean hasAll) {
    if (state.listsEarlierRunsOnly()) {
      node.deletions.noteCreations(page);
    }
    CommitReturn returns = returns();
    node.deletions.recordLosses(
        peer, page.commits().stream().filter(it -> !returns.isOfOtherMember(it)).toList());
    if (!page.commits().isEmpty()) {
      node.onFetched.accept(peer);
    }
    if (!state.accepts(scopeOf(page))) {
      resume();
      return CompletableFuture.completedFuture(false);
    }
    if (hasAll && !page.position().equals(position())) {
      store(page.position());
    }
    return page.isMore() && !page.position().equals(after) && isTarget()
        ? readPages(pages, page.position(), hasAll)
        : CompletableFuture.completedFuture(hasAll && !page.isMore());
  }

  private CompletionStage<Void> advanceIfDue() {
    long seq = database.read(transaction -> new PushProgress(transaction, peer).cursor());
    long now = node.host.loop().nanoTime();
    if (!state.beginAdvance(seq, now)) {
      return CompletableFuture.completedFuture(null);
    }
    return node.sentCommits
        .end(peer)
        .thenComposeAsync(this::advance, workers)
        .whenComplete((done, failure) -> {
          if (failure == null) {
            state.advanced(seq, now);
          } else {
            state.advanceFailed();
          }
        });
  }

  /**
   * Moves the position to the end, after a replacing device has read what its predecessors have
   * added.
   */
  private CompletionStage<Void> advance(SentPage end) {
    Bytes stored = position();
    RecoveryState.Advance next = state.reached(scopeOf(end), end.position().equals(stored));
    if (next == RecoveryState.Advance.STORE_END) {
      store(end.position());
    }
    if (next != RecoveryState.Advance.FETCH_INHERITED) {
      return CompletableFuture.completedFuture(null);
    }
    state.fetchBegun();
    return readPages(from -> node.sentCommits.inherited(peer, from, end.position()), stored, true)
        .whenComplete((hasAll, failure) -> state.fetchEnded(false))
        .thenAccept(hasAll -> {
          if (!hasAll) {
            state.listAgain();
          }
        });
  }

  private CommitReturn returns() {
    return node.commitReturn.replacing(state.scope().predecessors());
  }

  private static Scope scopeOf(SentPage page) {
    return new Scope(page.predecessors(), page.scope());
  }

  private Bytes position() {
    return database.read(it -> new RecoveryRecords(it.local()).position(peer, state.scope()));
  }

  private void store(Bytes position) {
    try (Transaction transaction = database.begin(false)) {
      new RecoveryRecords(transaction.local()).setPosition(peer, state.scope(), position);
      transaction.commit();
    }
  }
}
