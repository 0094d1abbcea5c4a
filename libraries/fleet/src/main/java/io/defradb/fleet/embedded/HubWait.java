package io.defradb.fleet.embedded;

import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.flow.HubLink;
import io.defradb.fleet.service.MemberProgress;
import io.defradb.libp2p.host.Connection;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code awaitSynced}. It waits for the hub's description, then for the pushes, and
 * then for a round of pulls and the rights of protected documents. It starts again on a new
 * connection. Not thread-safe.
 */
final class HubWait {
  private final Flows flows;
  private final MemberProgress progress;
  private final long lastSeq;
  private @Nullable Connection connection;
  private BooleanSupplier hasRecords = () -> false;
  private @Nullable BooleanSupplier hasRights;

  /** The requested round of pulls; 0 = none yet. */
  private long round;

  /** Creates a wait for the local changes up to the sequence number {@code lastSeq}. */
  HubWait(Flows flows, MemberProgress progress, long lastSeq) {
    this.flows = flows;
    this.progress = progress;
    this.lastSeq = lastSeq;
  }

  /** Takes the next step that is possible, and returns whether the database is synced. */
  boolean advance() {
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
    if (!hasRecords.getAsBoolean()
        || !progress.isDescribed()
        || !flows.isPushed(link.connection().remotePeer(), lastSeq)) {
      return false;
    }
    if (round == 0) {
      round = flows.requestRound();
    }
    if (hasRights == null) {
      hasRights = flows.requestRights(link.connection().remotePeer()).orElse(null);
    }
    return link.completedRound() >= round && hasRights != null && hasRights.getAsBoolean();
  }
}
