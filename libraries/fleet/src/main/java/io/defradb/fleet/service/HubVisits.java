package io.defradb.fleet.service;

import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.util.List;

/**
 * Connects to the hubs that the flows do not use, for the sake of the fleet's records. A hub stays
 * connected to all other hubs. A device visits another hub now and then, because its own hub may
 * have been revoked and conceal that. Not thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed dial is repeated later
final class HubVisits {
  private static final Backoff INTERVAL = Backoff.intervals(List.of(Duration.ofHours(1)));
  private static final Duration LENGTH = Duration.ofSeconds(30);

  private final Host host;
  private final Flows flows;
  private final RetryTimer visits;
  private int count;

  HubVisits(Host host, Flows flows, Scheduler scheduler) {
    this.host = host;
    this.flows = flows;
    this.visits = new RetryTimer(scheduler, INTERVAL);
    visits.backOff();
  }

  void poll(FleetState state) {
    List<PeerAddresses> missing =
        FlowPlans.otherHubs(state).filter(hub -> host.connections(hub.id()).isEmpty()).toList();
    if (state.isHub()) {
      missing.forEach(host::connect);
    } else if (!missing.isEmpty() && visits.left().isZero()) {
      visits.backOff();
      host.connect(missing.get(Math.floorMod(count++, missing.size())))
          .thenAccept(connection -> host.loop().schedule(LENGTH, () -> leave(connection)));
    }
  }

  private void leave(Connection connection) {
    if (flows.connectedHub().filter(hub -> !hub.equals(connection.remotePeer())).isPresent()) {
      connection.close();
    }
  }
}
