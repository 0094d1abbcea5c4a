package io.defradb.replication.service.sync;

import io.defradb.embedded.sync.SyncProblem;
import io.defradb.libp2p.host.Connection;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.job.follow.FollowedCollection;
import io.defradb.replication.job.follow.FollowerListener;
import io.defradb.replication.job.follow.LogFollower;
import io.defradb.schedule.TaskScope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Syncs with a peer that serves the pull protocol. A {@link LogFollower} does the work, and the
 * link's thread passes the requested rounds to it.
 */
final class PullSession implements PeerLink.Session, FollowerListener {
  /**
   * Only a position shows that the peer has lost pushes, so the position follows the pushes
   * closely.
   */
  private static final LogFollower.Polling POLLING =
      new LogFollower.Polling(Duration.ofSeconds(50), false);

  private final SyncContext context;
  private final LinkState state;
  private final PeerRole role;
  private final Connection connection;
  private final CompletableFuture<Boolean> failure = new CompletableFuture<>();
  private final TaskScope scope;
  private final LogFollower follower;
  private volatile Map<String, String> typeFailures = Map.of();

  PullSession(SyncContext context, LinkState state, PeerRole role, Connection connection) {
    this.context = context;
    this.state = state;
    this.role = role;
    this.connection = connection;
    this.scope =
        new TaskScope(
            state.tasks,
            cause -> {
              failure.completeExceptionally(cause);
              state.signal.raise();
            });
    this.follower =
        new LogFollower(
            context.database(),
            context.links().pullFetcher(),
            context.links().followed(),
            context.links().scheduler(),
            scope,
            connection,
            POLLING,
            state.problems,
            this);
  }

  @Override
  public void step() throws InterruptedException {
    long round = state.requestedRound();
    scope.execute(() -> follower.wake(round));
    state.pause(round, Signal.NO_TIMEOUT, () -> failure.isDone() || !connection.isOpen());
    if (failure.isDone()) {
      state.signal.join(failure);
    }
  }

  @Override
  public void end() throws InterruptedException {
    state.signal.join(
        CompletableFuture.supplyAsync(
            () -> {
              scope.close();
              return true;
            },
            state.tasks));
  }

  @Override
  public List<FollowedCollection> collections() {
    return context.collections().stream()
        .map(collection -> new FollowedCollection(collection, context.pullFilter(collection)))
        .toList();
  }

  @Override
  public CompletionStage<?> updateTypes() {
    return role.updateTypes(scope).thenApply(failures -> typeFailures = failures);
  }

  @Override
  public void listed(List<FollowedCollection> collections, PullPage page) {
    if (page.start() == PullPage.Start.NEW_LOG) {
      context.links().replicators().pushAgain(connection.remotePeer());
    }
    role.push(
        IntStream.range(0, collections.size())
            .filter(i -> page.parts().get(i).isAccepted())
            .mapToObj(i -> collections.get(i).version())
            .filter(context::isPushed)
            .toList());
  }

  @Override
  public void receiving() {
    state.publishReceiving();
  }

  @Override
  public boolean applied(
      List<FollowedCollection> collections, PullPage page, List<SyncProblem> failures, long round) {
    var findings = new Findings(context, state, typeFailures, role.isNamed());
    findings.checkLocal();
    for (int i = 0; i < collections.size(); i++) {
      findings.checkPeer(collections.get(i).version(), page.parts().get(i));
    }
    findings.problems.addAll(failures);
    state.publish(
        new LinkState.Report(true, !page.isMore(), findings.problems, findings.warnings, Set.of()));
    if (!page.isMore()) {
      state.complete(round);
    }
    return !findings.problems.isEmpty() || !typeFailures.isEmpty();
  }
}
