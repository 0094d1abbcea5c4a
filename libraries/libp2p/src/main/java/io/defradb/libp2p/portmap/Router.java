package io.defradb.libp2p.portmap;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;

/**
 * A client that requests port forwarding from the local NAT router, by UPnP or NAT-PMP, so that
 * peers can dial this libp2p host. All requests block for a bounded time, and throw {@link
 * RouterRefusedException} if the router responds with an error.
 */
interface Router {
  /** Returns the address of this machine to which the router forwards. */
  InetAddress localIp();

  /** Requests the address of the router in the network outside. */
  InetAddress externalIp() throws IOException;

  /**
   * Creates or renews a mapping, and returns its external port.
   *
   * @param externalPort the preferred port; the router may choose another one
   * @param lease time after which the router removes the mapping unless it is renewed
   */
  int map(LocalPort port, int externalPort, Duration lease) throws IOException;

  /** Removes a mapping. */
  void unmap(LocalPort port, int externalPort) throws IOException;
}
