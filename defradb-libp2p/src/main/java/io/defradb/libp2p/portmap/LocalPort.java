package io.defradb.libp2p.portmap;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.multiformats.Bytes;
import java.net.InetAddress;
import java.util.ArrayList;

/** A TCP or UDP port on which this machine listens, as the target of a router's port mapping. */
record LocalPort(boolean isUdp, int number) {
  /** Returns the port of a listen address, which begins with an IP address and a port. */
  static LocalPort of(Multiaddr address) {
    Multiaddr.Part port = address.parts().get(1);
    return new LocalPort(
        port.protocol() == AddressProtocol.UDP, Integer.parseInt(port.valueText()));
  }

  /** Returns a listen address with the IPv4 address and the port of its mapping. */
  static Multiaddr external(Multiaddr address, InetAddress ip, int port) {
    var parts = new ArrayList<>(address.parts());
    byte[] number = {(byte) (port >> 8), (byte) port};
    parts.set(0, new Multiaddr.Part(AddressProtocol.IP4, Bytes.wrap(ip.getAddress())));
    parts.set(1, new Multiaddr.Part(parts.get(1).protocol(), Bytes.wrap(number)));
    return new Multiaddr(parts);
  }
}
