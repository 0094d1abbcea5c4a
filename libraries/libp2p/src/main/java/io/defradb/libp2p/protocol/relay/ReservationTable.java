package io.defradb.libp2p.protocol.relay;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks which peers hold a reservation at this libp2p circuit relay server, and enforces the
 * limits on their number. Not thread-safe.
 */
final class ReservationTable {
  private record Entry(Bytes network, long untilNanos) {}

  private final RelayLimits limits;
  private final Map<PeerId, Entry> entries = new HashMap<>();

  ReservationTable(RelayLimits limits) {
    this.limits = limits;
  }

  /**
   * Makes or renews a reservation and returns whether the limits allow it.
   *
   * @param network the network from which the peer is connected
   */
  boolean reserve(PeerId peer, Bytes network, long nowNanos) {
    entries.values().removeIf(entry -> entry.untilNanos - nowNanos <= 0);
    Entry earlier = entries.remove(peer);
    long ofNetwork =
        entries.values().stream().filter(entry -> entry.network.equals(network)).count();
    boolean isAllowed =
        entries.size() < limits.reservationsMax() && ofNetwork < limits.reservationsPerNetworkMax();
    if (isAllowed) {
      entries.put(peer, new Entry(network, nowNanos + limits.reservationTime().toNanos()));
    } else if (earlier != null) {
      entries.put(peer, earlier);
    }
    return isAllowed;
  }

  boolean has(PeerId peer, long nowNanos) {
    Entry entry = entries.get(peer);
    return entry != null && entry.untilNanos - nowNanos > 0;
  }

  void remove(PeerId peer) {
    entries.remove(peer);
  }
}
