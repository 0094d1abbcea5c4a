package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.Multiaddr;
import java.util.Set;

/**
 * A listener that is notified when a libp2p host's connection to a peer opens or closes, when the
 * peer is identified, and when addresses change. It is called on {@link Host#loop()}, one call at a
 * time and in order. For each connection: connected, then identified, observed and moved any number
 * of times, disconnected.
 */
@PublicApi
public interface ConnectionListener {
  default void connected(Connection connection) {}

  /** Called when the peer reports its protocols, and again whenever it pushes a change. */
  default void identified(Connection connection, Set<String> protocols) {}

  /** Called when the peer reports the address at which it sees this host. */
  default void observed(Connection connection, Multiaddr address) {}

  /**
   * Called when the peer has another remote address, as after its router was restarted. Only QUIC
   * connections survive that.
   */
  default void moved(Connection connection) {}

  default void disconnected(Connection connection) {}
}
