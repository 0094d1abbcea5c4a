package io.defradb.libp2p.protocol.relay;

import java.time.Duration;

/**
 * The limits that a libp2p circuit relay server puts on reservations and relayed connections. They
 * configure a {@link RelayService}.
 *
 * @param reservationsMax peers that are reachable through this host at a time
 * @param reservationsPerNetworkMax the same for one IPv4 address or IPv6 /64 network
 * @param reservationTime how long a reservation lasts; peers renew it
 * @param circuitsPerPeerMax relayed connections from and to one peer at a time
 * @param circuit limits of one relayed connection
 */
public record RelayLimits(
    int reservationsMax,
    int reservationsPerNetworkMax,
    Duration reservationTime,
    int circuitsPerPeerMax,
    CircuitLimit circuit) {
  /** The defaults of go-libp2p. */
  public static final RelayLimits DEFAULT =
      new RelayLimits(
          128, 8, Duration.ofHours(1), 16, new CircuitLimit(Duration.ofMinutes(2), 128 * 1024));
}
