package io.defradb.libp2p.host;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Expands a libp2p host's wildcard listen addresses, {@code 0.0.0.0} and {@code ::}, to the
 * addresses of this machine's network interfaces.
 */
final class ListenAddresses {
  private static final Logger LOG = Loggers.get("net");

  private ListenAddresses() {}

  static List<Multiaddr> resolve(List<Multiaddr> bound) {
    // Keyed by text, because a record's first hash code is computed reflectively and slows the
    // start.
    Map<String, Multiaddr> resolved = new LinkedHashMap<>();
    for (Multiaddr address : bound) {
      Multiaddr.Part first = address.parts().getFirst();
      if (isWildcard(address)) {
        for (InetAddress own : ownAddresses()) {
          if (own instanceof Inet6Address == (first.protocol() == AddressProtocol.IP6)) {
            Multiaddr reachable = address.withIp(own.getAddress());
            resolved.putIfAbsent(reachable.toString(), reachable);
          }
        }
      } else {
        resolved.putIfAbsent(address.toString(), address);
      }
    }
    return List.copyOf(resolved.values());
  }

  static boolean isWildcard(Multiaddr address) {
    Multiaddr.Part first = address.parts().getFirst();
    return (first.protocol() == AddressProtocol.IP4 || first.protocol() == AddressProtocol.IP6)
        && first.value().equals(Bytes.wrap(new byte[first.value().length()]));
  }

  /** Returns the addresses of this machine without link-local ones, loopback first. */
  private static List<InetAddress> ownAddresses() {
    List<InetAddress> own = new ArrayList<>();
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isUp()) {
          for (InetAddress address : Collections.list(each.getInetAddresses())) {
            if (!address.isLinkLocalAddress()) {
              own.add(address.isLoopbackAddress() ? 0 : own.size(), address);
            }
          }
        }
      }
    } catch (SocketException failure) {
      LOG.atWarn().setCause(failure).log("Cannot read the addresses of this machine");
    }
    return own;
  }
}
