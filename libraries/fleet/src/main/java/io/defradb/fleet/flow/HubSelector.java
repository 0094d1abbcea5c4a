package io.defradb.fleet.flow;

import io.defradb.db.Database;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.problem.PushFailures;
import io.defradb.replication.job.follow.PeerProblems;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import io.defradb.schedule.TaskScope;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session with one of some hubs. Without a working session it dials them in the order of
 * preference, each a moment after the last, and uses the first that responds. It returns to a
 * preferred hub after a long backoff. Used in the serial tasks only.
 */
final class HubSelector {
  private static final Duration DIAL_STAGGER = Duration.ofSeconds(3);
  private static final Duration RETURN_MIN = Duration.ofSeconds(30);
  private static final Duration RETURN_MAX = Duration.ofMinutes(15);

  /** A session that has lasted this long resets the backoff. */
  private static final Duration STABLE = Duration.ofSeconds(10);

  /** With fewer confirmed log entries, a device can give a new hub its history at once. */
  private static final int HISTORY_MIN = 1_000;

  private final FlowContext context;
  private final RetryTimer rounds;
  private final RetryTimer returns;
  private final Set<PeerId> dialled = new HashSet<>();
  private final Map<PeerId, SyncProblem> failures = new TreeMap<>();
  private final TaskScope scope;
  private List<PeerAddresses> hubs = List.of();
  private @Nullable HubSession session;
  private EventLoop.Timer timer = () -> {};

  private boolean hasTimedOut;

  /** The index of the hub that the current round dials next. */
  private int next;

  HubSelector(FlowContext context) {
    this.context = context;
    this.rounds = new RetryTimer(context.services().scheduler(), Backoff.LINK);
    this.returns =
        new RetryTimer(context.services().scheduler(), Backoff.doubling(RETURN_MIN, RETURN_MAX));
    this.scope =
        new TaskScope(
            context.tasks(),
            failure -> {
              throw new IllegalStateException("selecting a hub failed", failure);
            });
  }

  Optional<HubSession> session() {
    return Optional.ofNullable(session);
  }

  /** Returns whether the last session has ended because its connection was silent. */
  boolean hasTimedOut() {
    return session == null && hasTimedOut;
  }

  List<SyncProblem> problems() {
    return session == null ? List.copyOf(failures.values()) : session.problems();
  }

  /** Applies a plan, in which the hubs may be the same as before. */
  void update(List<PeerAddresses> listed) {
    if (!listed.equals(hubs)) {
      hubs = listed;
      failures.clear();
      next = 0;
      rounds.reset();
      returns.reset();
      if (session != null && indexOf(session.hub.id()) < 0) {
        endSession();
      }
      select();
    }
    session().ifPresent(HubSession::refresh);
  }

  /** Retries what has failed, without waiting for the end of a backoff. */
  void retry() {
    if (session == null || session.isStalled()) {
      rounds.reset();
      select();
    } else {
      session.refresh();
    }
  }

  private int indexOf(PeerId hub) {
    return hubs.stream().map(PeerAddresses::id).toList().indexOf(hub);
  }

  private void select() {
    timer.cancel();
    if (session != null && !session.isStalled()) {
      returnWhenDue(indexOf(session.hub.id()));
    } else if (!rounds.left().isZero()) {
      timer = scope.schedule(rounds.left(), this::select);
    } else if (next < hubs.size()) {
      timer = scope.schedule(dial(hubs.get(next++)) ? DIAL_STAGGER : Duration.ZERO, this::select);
    } else if (!hubs.isEmpty()) {
      next = 0;
      rounds.backOff();
      select();
    }
    context.onChange().run();
  }

  private void returnWhenDue(int current) {
    if (current > 0) {
      if (returns.left().isZero()) {
        hubs.subList(0, current).stream()
            .filter(it -> !isBeingFilled(it, hubs.get(current)))
            .forEach(this::dial);
        returns.backOff();
      }
      timer = scope.schedule(returns.left(), this::select);
    }
  }

  /**
   * Returns whether a hub is not known to have any of this device's commits. It could not apply the
   * next changes of its documents yet. The hub in use reports the other hub's copy with a later
   * {@link Confirmations confirmation}.
   */
  private boolean isBeingFilled(PeerAddresses hub, PeerAddresses used) {
    Database database = context.services().database();
    return HubRecord.load(database, hub.id()).confirmed() == 0
        && HubRecord.load(database, used.id()).confirmed() >= HISTORY_MIN;
  }

  /** Connects and awaits a first response. Returns false if the hub is in use or being dialled. */
  private boolean dial(PeerAddresses hub) {
    if (session != null && session.hub.id().equals(hub.id()) || !dialled.add(hub.id())) {
      return false;
    }
    var attempt =
        new TaskScope(context.tasks(), cause -> scope.run(() -> dialFailed(hub.id(), cause)));
    attempt.after(
        context.services().host().connect(hub),
        connection ->
            attempt.after(
                new PullClient(connection).check(PullRequest.Check.EMPTY),
                result -> scope.run(() -> responded(hub, connection))));
    return true;
  }

  private void dialFailed(PeerId hub, Throwable cause) {
    dialled.remove(hub);
    int index = indexOf(hub);
    if (index >= 0) {
      addFailure(hub, cause);
    }
    if (index == next - 1) {
      select();
    }
    context.onChange().run();
  }

  private void addFailure(PeerId hub, Throwable cause) {
    failures.put(hub, new PeerProblems(hub.toString()).of(PushFailures.ofConnection(cause)));
    if (isTimeout(cause)) {
      context.services().host().disconnect(hub);
    }
  }

  private static boolean isTimeout(@Nullable Throwable cause) {
    return cause instanceof DefraException known && known.code() == ErrorCode.PEER_TIMEOUT;
  }

  private void responded(PeerAddresses hub, Connection connection) {
    dialled.remove(hub.id());
    int index = indexOf(hub.id());
    HubSession last = session;
    if (index < 0 || last != null && !last.isStalled() && indexOf(last.hub.id()) < index) {
      connection.close();
      return;
    }
    if (last != null) {
      endSession();
      last.connection.close();
    }
    failures.remove(hub.id());
    session =
        new HubSession(
            context,
            hub,
            connection,
            last == null ? 0 : last.stalls(),
            this::select,
            this::sessionFailed);
    session.start();
    next = 0;
    if (index > 0) {
      returns.backOff();
    }
    select();
  }

  private void sessionFailed(Throwable cause) {
    HubSession ended = Objects.requireNonNull(session);
    endSession();
    hasTimedOut = isTimeout(cause.getCause()); // the cause for which the connection is closed
    addFailure(ended.hub.id(), cause);
    if (ended.age().compareTo(RETURN_MAX) > 0) {
      returns.reset();
    }
    if (ended.age().compareTo(STABLE) > 0) {
      next = 0;
      rounds.reset();
      rounds.backOff();
    } else {
      next = indexOf(ended.hub.id()) + 1;
    }
    select();
  }

  private void endSession() {
    session().ifPresent(ended -> ended.scope.close());
    session = null;
  }

  void close() {
    timer.cancel();
    scope.close();
    endSession();
  }
}
