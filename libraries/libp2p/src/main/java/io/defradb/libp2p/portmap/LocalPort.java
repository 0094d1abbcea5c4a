package io.defradb.libp2p.portmap;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;

/** A TCP or UDP port on which this machine listens, as the target of a router's port mapping. */
record LocalPort(boolean isUdp, int number) {
  /** Returns the port of a listen address, which begins with an IP address and a port. */
  static LocalPort of(Multiaddr address) {
    Multiaddr.Part port = address.parts().get(1);
    return new LocalPort(
        port.protocol() == AddressProtocol.UDP, Integer.parseInt(port.valueText()));
  }
}
