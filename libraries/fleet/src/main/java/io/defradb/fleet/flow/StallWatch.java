package io.defradb.fleet.flow;

import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.problem.PushFailures;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.service.LinkServices;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import io.defradb.schedule.TaskScope;
import java.time.Duration;

/**
 * Finds out within seconds that a hub has stopped responding while pushes wait for it, or rejects
 * them because its disk is full. It sends nothing while the member is idle. Used in its scope only.
 */
final class StallWatch {
  private static final Duration SILENCE = Duration.ofSeconds(2);
  private static final Duration RESPONSE_TIME = Duration.ofSeconds(3);
  private static final Backoff PROBES =
      Backoff.doubling(Duration.ofSeconds(4), Duration.ofMinutes(5));

  /**
   * The time for a response after stalls between which the backlog was never delivered. On a thin
   * link a queue can look like a stall, and each switch of the hub would begin the same push again.
   */
  private static final Backoff PATIENCE =
      Backoff.of(Duration.ofSeconds(30), Duration.ofMinutes(2), Duration.ofMinutes(5));

  /**
   * A hub whose disk is full gets this time to free space, unless another hub has stalled before.
   */
  private static final Duration FULL_TIME = Duration.ofSeconds(10);

  private final LinkServices services;
  private final TaskScope scope;
  private final Connection connection;
  private final Runnable onChange;
  private final Task task;
  private boolean isProbing;
  private boolean isSilent;
  private boolean isFull;
  private boolean isWaitingForSpace;
  private int earlierStalls;

  /** {@code earlierStalls} is the {@link #stalls} of the watch that this one replaces, or 0. */
  StallWatch(
      LinkServices services,
      TaskScope scope,
      Connection connection,
      int earlierStalls,
      Runnable onChange) {
    this.services = services;
    this.earlierStalls = earlierStalls;
    this.scope = scope;
    this.connection = connection;
    this.onChange = onChange;
    this.task = scope.task(PROBES, this::watch);
  }

  /** Returns whether another hub would be better. */
  boolean isStalled() {
    return isSilent || isFull;
  }

  boolean isSilent() {
    return isSilent;
  }

  /** Counts the hubs that have stalled since the member last had no backlog. */
  int stalls() {
    return earlierStalls + (isStalled() ? 1 : 0);
  }

  /** Starts to watch, because there may be something to push. */
  void changed() {
    task.resetBackoff();
    task.request(SILENCE);
  }

  private Outcome watch() {
    try (Transaction transaction = services.database().begin(true)) {
      if (!new PushProgress(transaction, connection.remotePeer()).isBehind()) {
        earlierStalls = 0;
        watchDisk(false);
        return Outcome.DONE;
      }
    }
    watchDisk(hasFullDisk());
    if (isProbing || connection.sinceProgress().compareTo(SILENCE) < 0) {
      return new Outcome.Repeat(SILENCE);
    }
    isProbing = true;
    EventLoop.Timer late =
        ProgressTimeout.start(
            connection, patience(RESPONSE_TIME), () -> scope.execute(this::update));
    scope.after(
        new PullClient(connection).check(PullRequest.Check.EMPTY),
        result -> {
          late.cancel();
          isProbing = false;
          update();
        });
    return Outcome.RETRY;
  }

  private Duration patience(Duration atFirst) {
    return earlierStalls == 0 ? atFirst : PATIENCE.delay(earlierStalls - 1, services.random());
  }

  private void watchDisk(boolean isRejecting) {
    if (isRejecting && !isFull && !isWaitingForSpace) {
      isWaitingForSpace = true;
      scope.schedule(
          patience(FULL_TIME),
          () -> {
            isFull = hasFullDisk();
            isWaitingForSpace = false;
            onChange.run();
          });
    } else if (!isRejecting && isFull) {
      isFull = false;
      onChange.run();
    }
  }

  private boolean hasFullDisk() {
    return services.pushProblems(connection.remotePeer()).stream()
        .anyMatch(PushFailures::isFullDisk);
  }

  private void update() {
    if (isSilent != isProbing) {
      isSilent = isProbing;
      onChange.run();
    }
  }
}
