package io.defradb.replication.service;

import io.defradb.libp2p.portmap.PortMapping;
import java.util.Optional;

/**
 * The part of a node's peer-to-peer network that needs the operating system's sockets. The methods
 * do nothing by default, as a simulated network requires.
 */
interface PeerSockets {
  PeerSockets NONE = new PeerSockets() {};

  /** Makes the bound addresses known to the router and the local network, if so configured. */
  default void advertise() {}

  /** Returns the result of the last request to the router, or empty without port mapping. */
  default Optional<PortMapping.State> portMapping() {
    return Optional.empty();
  }

  /** Runs the code of a handshake once, so that the first peer does not wait for it. */
  default void warmUp() {}

  /** Loads the certificate of secure WebSockets again if its files have changed. */
  default void refreshCertificate() {}

  /** Releases sockets and threads, after the host is closed. */
  default void close() {}
}
