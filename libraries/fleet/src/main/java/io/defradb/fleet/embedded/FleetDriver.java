package io.defradb.fleet.embedded;

import io.defradb.embedded.sync.SyncStatus;
import io.defradb.fleet.flow.FlowStatus;
import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.flow.Flows.HubLink;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.MemberProgress;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.service.LinkServices;
import io.defradb.replication.service.sync.SyncDriver;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Presents the flows of a device as a sync. */
final class FleetDriver extends SyncDriver {
  private final LinkServices links;
  private final FleetServices fleet;
  private final MemberProgress progress;

  FleetDriver(LinkServices links, FleetServices fleet) {
    super(links, Set.of());
    this.links = links;
    this.fleet = fleet;
    this.progress = fleet.progress();
  }

  @Override
  protected SyncStatus readStatus() {
    boolean isDescribed = progress.isDescribed();
    FlowStatus flows = fleet.flows().status();
    return status(
        flows.account(),
        flows.backlog(),
        flows.connected().stream().map(PeerId::toString).toList(),
        isDescribed
            && flows.isCaughtUp()
            && flows.connected().stream().noneMatch(links::isRecoveringFrom),
        progress.problems(flows),
        progress.warnings(flows));
  }

  @Override
  protected BooleanSupplier beginWait() {
    return whileOpen(HubWait::new);
  }

  @Override
  public synchronized void close() {
    try {
      super.close();
    } finally {
      fleet.close();
    }
  }

  /**
   * One call of {@code awaitSynced}. It waits for the hub's description, then for the pushes, and
   * then for a round of pulls and the rights of protected documents. It starts again on a new
   * connection. Not thread-safe.
   */
  private final class HubWait implements BooleanSupplier {
    private final Flows flows = fleet.flows();
    private final long lastSeq;
    private @Nullable Connection connection;
    private BooleanSupplier hasRecords = () -> false;
    private @Nullable BooleanSupplier hasRights;

    /** The requested round of pulls; 0 = none yet. */
    private long round;

    /** Creates a wait for the local changes so far, and retries what has failed. */
    HubWait() {
      progress.requireNotRejected();
      if (!status().problems().isEmpty()) {
        progress.retry();
      }
      lastSeq = links.database().read(transaction -> transaction.log().newestSeq());
    }

    /** Takes the next step that is possible, and returns whether the database is synced. */
    @Override
    public boolean getAsBoolean() {
      progress.requireNotRejected();
      HubLink link = flows.link().orElse(null);
      if (link == null) {
        return false;
      }
      if (!link.connection().equals(connection)) {
        connection = link.connection();
        hasRecords = progress.refreshRecords(connection);
        round = 0;
        hasRights = null;
      }
      if (!hasRecords.getAsBoolean() || !progress.isDescribed() || !flows.isPushed(lastSeq)) {
        return false;
      }
      if (round == 0) {
        round = flows.requestRound();
      }
      if (hasRights == null) {
        hasRights = flows.requestRights(link.connection().remotePeer()).orElse(null);
      }
      return link.completedRound() >= round
          && hasRights != null
          && hasRights.getAsBoolean()
          && !progress.isHubBehind()
          && !links.isRecoveringFrom(link.connection().remotePeer());
    }
  }
}
