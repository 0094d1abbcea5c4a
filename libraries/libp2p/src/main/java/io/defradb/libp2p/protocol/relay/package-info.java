/**
 * Implements libp2p circuit relay v2, which connects peers that cannot dial each other through a
 * third peer. {@link io.defradb.libp2p.protocol.relay.RelayTransport} dials and accepts relayed
 * connections, {@link io.defradb.libp2p.protocol.relay.RelayReservations} makes this host reachable
 * through relays, and {@link io.defradb.libp2p.protocol.relay.RelayService} relays between other
 * peers.
 */
@NullMarked
package io.defradb.libp2p.protocol.relay;

import org.jspecify.annotations.NullMarked;
