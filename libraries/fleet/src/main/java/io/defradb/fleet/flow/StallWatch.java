package io.defradb.fleet.flow;

import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.follow.TaskScope;
import io.defradb.replication.pull.PullClient;
import io.defradb.replication.pull.PullRequest;
import io.defradb.replication.replicator.PushProgress;
import io.defradb.replication.service.LinkServices;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Finds out within seconds that a hub has stopped responding while pushes wait for it. It sends
 * nothing while the member is idle. Used in its scope only.
 */
final class StallWatch {
  private static final Duration SILENCE = Duration.ofSeconds(2);
  private static final Duration RESPONSE_TIME = Duration.ofSeconds(3);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  private final LinkServices services;
  private final TaskScope scope;
  private final Connection connection;
  private final Runnable onChange;
  private EventLoop.@Nullable Timer timer;
  private Duration pause = SILENCE;
  private boolean isProbing;
  private boolean isStalled;

  StallWatch(LinkServices services, TaskScope scope, Connection connection, Runnable onChange) {
    this.services = services;
    this.scope = scope;
    this.connection = connection;
    this.onChange = onChange;
  }

  boolean isStalled() {
    return isStalled;
  }

  /** Starts to watch, because there may be something to push. */
  void changed() {
    if (timer == null || !pause.equals(SILENCE)) {
      watchAfter(SILENCE);
    }
  }

  private void watchAfter(Duration delay) {
    if (timer != null) {
      timer.cancel();
    }
    pause = delay;
    timer = scope.schedule(delay, this::watch);
  }

  private void watch() {
    timer = null;
    try (Transaction transaction = services.database().begin(true)) {
      if (!new PushProgress(transaction, connection.remotePeer()).isBehind()) {
        return;
      }
    }
    if (isProbing || connection.sinceProgress().compareTo(SILENCE) < 0) {
      watchAfter(SILENCE);
      return;
    }
    Duration longer = pause.multipliedBy(2);
    watchAfter(longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX);
    isProbing = true;
    EventLoop.Timer late =
        ProgressTimeout.start(connection, RESPONSE_TIME, () -> scope.execute(this::update));
    scope.after(
        new PullClient(connection).check(PullRequest.Check.EMPTY),
        result -> {
          late.cancel();
          isProbing = false;
          update();
        });
  }

  private void update() {
    if (isStalled != isProbing) {
      isStalled = isProbing;
      onChange.run();
    }
  }
}
