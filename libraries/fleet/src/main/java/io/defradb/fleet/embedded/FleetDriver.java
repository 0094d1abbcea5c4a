package io.defradb.fleet.embedded;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.fleet.flow.FlowStatus;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.MemberProgress;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.sync.Signal;
import io.defradb.replication.sync.SyncDriver;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Presents the flows of a device as a sync. Its lock keeps readers from the store after the close.
 */
final class FleetDriver implements SyncDriver {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Database database;
  private final FleetServices fleet;
  private final MemberProgress progress;
  private final Signal changes;
  private @Nullable SyncStatus closed;

  FleetDriver(Database database, FleetServices fleet, Signal changes) {
    this.database = database;
    this.fleet = fleet;
    this.progress = fleet.progress();
    this.changes = changes;
  }

  @Override
  public synchronized SyncStatus status() {
    if (closed != null) {
      return closed;
    }
    boolean isDescribed = progress.isDescribed();
    FlowStatus flows = fleet.flows().status();
    List<SyncProblem> problems = progress.problems(flows);
    SyncStatus.State state;
    if (flows.connected().isEmpty()) {
      state = SyncStatus.State.OFFLINE;
    } else if (!problems.isEmpty()) {
      state = SyncStatus.State.FAILING;
    } else if (isDescribed && flows.isCaughtUp() && flows.backlog() == 0) {
      state = SyncStatus.State.SYNCED;
    } else {
      state = SyncStatus.State.SYNCING;
    }
    return new SyncStatus(
        state,
        (int) Math.min(flows.backlog(), SyncStatus.PENDING_MAX),
        flows.connected().stream().map(PeerId::toString).toList(),
        problems,
        progress.warnings(flows));
  }

  @Override
  public void awaitSynced(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    HubWait wait = beginWait();
    while (true) {
      long count = changes.count();
      if (advance(wait)) {
        return;
      }
      if (timeout.minusNanos(System.nanoTime() - start).isNegative()) {
        throw SyncDriver.timedOut(status());
      }
      changes.await(() -> changes.count() != count, POLL_INTERVAL);
    }
  }

  private synchronized HubWait beginWait() {
    requireOpen();
    progress.requireNotRejected();
    if (!status().problems().isEmpty()) {
      progress.retry();
    }
    try (Transaction transaction = database.begin(true)) {
      return new HubWait(fleet.flows(), progress, transaction.log().newestSeq());
    }
  }

  private synchronized boolean advance(HubWait wait) {
    requireOpen();
    progress.requireNotRejected();
    return wait.advance();
  }

  private void requireOpen() {
    if (closed != null) {
      throw new IllegalStateException("the sync is closed");
    }
  }

  @Override
  public synchronized void close() {
    int pending = 0;
    try {
      pending = status().pending();
    } finally {
      closed = new SyncStatus(SyncStatus.State.CLOSED, pending, List.of(), List.of(), List.of());
      fleet.close();
    }
  }
}
