package io.defradb.fleet.service;

import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.Presence;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * On a hub, asks a connected member again if its stored report is older than its connection, or is
 * not the last that it has sent. Hubs order reports by a count, so another hub's older report can
 * replace the new one at a hub that was restored or cut off, or when the member switches hubs. Not
 * thread-safe.
 */
final class ReportRefresh {
  /** The time in which a member reports by itself. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final Membership membership;
  private final RecordExchange exchange;

  /** The times of the outdated reports for which members were asked. */
  private Map<PeerId, Instant> asked = Map.of();

  ReportRefresh(Membership membership, RecordExchange exchange) {
    this.membership = membership;
    this.exchange = exchange;
  }

  void poll(FleetState state) {
    Instant settled = membership.clock().instant().minus(GRACE);
    Map<PeerId, Instant> outdated = new HashMap<>();
    for (PeerId peer : membership.host().connectedPeers()) {
      Instant since = membership.presence(peer).map(Presence::since).orElse(settled);
      Instant reported =
          membership.contact(state, peer).map(RegisteredDevice.Contact::reported).orElse(since);
      if (since.isBefore(settled)
          && (reported.getEpochSecond() < since.getEpochSecond()
              || membership.isReportReplaced(state, peer))) {
        outdated.put(peer, reported);
        if (!reported.equals(asked.get(peer))) {
          exchange.requestReport(peer);
        }
      }
    }
    asked = outdated;
  }
}
