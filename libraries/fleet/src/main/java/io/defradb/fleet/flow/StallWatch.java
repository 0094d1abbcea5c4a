package io.defradb.fleet.flow;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import io.defradb.schedule.TaskScope;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Finds out within seconds that a hub has stopped responding while pushes wait for it. It sends
 * nothing while the member is idle. Used in its scope only.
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

  private final RandomGenerator random;
  private final Database database;
  private final TaskScope scope;
  private final Connection connection;
  private final Runnable onChange;
  private final Task task;
  private boolean isProbing;
  private boolean isStalled;
  private int earlierStalls;

  /** {@code earlierStalls} is the {@link #stalls} of the watch that this one replaces, or 0. */
  StallWatch(
      LinkServices services,
      TaskScope scope,
      Connection connection,
      int earlierStalls,
      Runnable onChange) {
    this.random = services.random();
    this.database = services.database();
    this.earlierStalls = earlierStalls;
    this.scope = scope;
    this.connection = connection;
    this.onChange = onChange;
    this.task = scope.task(PROBES, this::watch);
  }

  boolean isStalled() {
    return isStalled;
  }

  /** Counts the hubs that have stalled since the member last had no backlog. */
  int stalls() {
    return earlierStalls + (isStalled ? 1 : 0);
  }

  /** Starts to watch, because there may be something to push. */
  void changed() {
    task.resetBackoff();
    task.request(SILENCE);
  }

  private Outcome watch() {
    try (Transaction transaction = database.begin(true)) {
      if (!new PushProgress(transaction, connection.remotePeer()).isBehind()) {
        earlierStalls = 0;
        return Outcome.DONE;
      }
    }
    if (isProbing || connection.sinceProgress().compareTo(SILENCE) < 0) {
      return new Outcome.Repeat(SILENCE);
    }
    isProbing = true;
    Duration limit = earlierStalls == 0 ? RESPONSE_TIME : PATIENCE.delay(earlierStalls - 1, random);
    EventLoop.Timer late =
        ProgressTimeout.start(connection, limit, () -> scope.execute(this::update));
    scope.after(
        new PullClient(connection).check(PullRequest.Check.EMPTY),
        result -> {
          late.cancel();
          isProbing = false;
          update();
        });
    return Outcome.RETRY;
  }

  private void update() {
    if (isStalled != isProbing) {
      isStalled = isProbing;
      onChange.run();
    }
  }
}
