package io.defradb.replication.service.sync;

import io.defradb.db.account.Notice;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.gate.problem.PushFailures;
import io.defradb.replication.protocol.pull.PullServer;
import io.defradb.replication.protocol.rpc.RpcServer;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The thread that keeps one peer in sync: it connects, runs a session, and starts again after a
 * failure.
 */
final class PeerLink {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /** The streams of a closing connection fail within this time before the host reports its end. */
  private static final Duration DISCONNECT_TIME = Duration.ofMillis(100);

  /** A session that has lasted this long resets the backoff. */
  private static final Duration STABLE = Duration.ofSeconds(10);

  final LinkState state;
  final PeerRole role;
  private final SyncContext context;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final RetryTimer retries;
  private final Consumer<PeerId> onFailure;

  /** The exchange with a peer over one connection. Used by the link's thread only. */
  interface Session {
    /**
     * Receives some changes, or waits for them, and publishes the result. The session cannot be
     * used after a failure.
     */
    void step() throws InterruptedException;

    /** Waits until the session has stopped its work in the background. */
    default void end() throws InterruptedException {}
  }

  /** Creates the link. {@code onFailure} is given the connected peer whose session has failed. */
  PeerLink(SyncContext context, String name, PeerRole role, Consumer<PeerId> onFailure) {
    this.onFailure = onFailure;
    this.context = context;
    this.role = role;
    this.state = new LinkState(name, context);
    this.retries = new RetryTimer(context.links().scheduler(), Backoff.LINK);
  }

  void start() {
    new DaemonThreads("sync").newThread(this::run).start();
  }

  private void run() {
    try {
      while (!state.signal.isClosed()) {
        long round = state.requestedRound();
        attempt();
        boolean wasConnected = isConnected();
        state.pause(round, retries.backOff(), () -> !wasConnected && isConnected());
      }
    } catch (CancellationException | InterruptedException stopped) {
      state.signal.close();
    } finally {
      ended.complete(true);
    }
  }

  private void attempt() throws InterruptedException {
    try {
      exchange(role.connect(state));
    } catch (RuntimeException failure) {
      state.signal.await(() -> !isConnected(), DISCONNECT_TIME);
      boolean isConnected = isConnected();
      Optional.ofNullable(role.id()).filter(_ -> isConnected).ifPresent(onFailure);
      if (role.isNamed() || isConnected) {
        SyncProblem problem =
            isConnected
                ? state.problems.of(
                    Notice.PULL_FAILED, "", "", String.valueOf(failure.getMessage()))
                : state.problems.of(PushFailures.ofConnection(failure));
        state.publish(
            new LinkState.Report(
                isConnected, false, List.of(problem), List.of(), state.report().unmerged()));
      }
    }
  }

  private void exchange(Connection connection) throws InterruptedException {
    state.signal.await(
        () -> !connection.protocols().isEmpty() || !connection.isOpen(), IDENTIFY_TIMEOUT);
    if (connection.isOpen() && !connection.protocols().contains(RpcServer.PROTOCOL)) {
      connection.close();
      throw new DefraException(
          ErrorCode.PROTOCOL_NOT_SPOKEN, "the peer does not serve the protocols of DefraDB v0.19");
    }
    if (!state.report().isConnected()) {
      state.publish(
          new LinkState.Report(true, false, List.of(), List.of(), state.report().unmerged()));
    }
    Session session =
        connection.protocols().contains(PullServer.PROTOCOL)
            ? new PullSession(context, state, role, connection)
            : new GossipSession(context, state, role, connection);
    long start = System.nanoTime();
    try {
      while (connection.isOpen()) {
        session.step();
      }
    } finally {
      if (connection.isLimited() || System.nanoTime() - start > STABLE.toNanos()) {
        retries.reset();
      }
      session.end();
    }
    throw new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed");
  }

  boolean isConnected() {
    PeerId id = role.id();
    return id != null && context.links().host().isConnected(id);
  }

  /**
   * Stops the link, and waits until its thread has stopped using the database. The workers, which
   * run its other steps, are awaited when the services close.
   */
  void stop() {
    state.signal.close();
    state.tasks.close();
    if (!ended.completeOnTimeout(false, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join()) {
      LOG.atWarn()
          .addKeyValue("Peer", state.problems.peer())
          .addKeyValue("Timeout", STOP_TIMEOUT)
          .log("The sync with a peer did not stop in time, and may still use the database");
    }
  }
}
