package io.defradb.libp2p.portmap;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Searches the local networks for a NAT router that has a public IP address and can forward ports
 * to this libp2p host by NAT-PMP or UPnP.
 */
final class RouterSearch {
  private static final Logger LOG = Loggers.get("net");

  /** The reason why no router was usable so far. */
  private IOException reason =
      new IOException("no router in the local network responds to UPnP or NAT-PMP");

  private RouterSearch() {}

  /**
   * Returns the first usable router in the networks of this machine's addresses. Blocks for some
   * seconds per address. If there is none, the exception's message is a reason for users.
   */
  static Router from(List<InetAddress> localIps) throws IOException {
    var search = new RouterSearch();
    for (InetAddress localIp : localIps) {
      // NAT-PMP responds at once, while a search by UPnP waits for all devices.
      Optional<Router> router =
          search.firstUsable(byNatPmp(localIp)).or(() -> search.firstUsable(byUpnp(localIp)));
      if (router.isPresent()) {
        return router.get();
      }
    }
    throw search.reason;
  }

  private Optional<Router> firstUsable(List<Router> routers) {
    for (Router router : routers) {
      try {
        publicIp(router);
        return Optional.of(router);
      } catch (PortUnreachableException | SocketTimeoutException absent) {
        LOG.atDebug().setCause(absent).log("A router does not respond");
      } catch (IOException unusable) {
        reason = unusable;
      } catch (RouterRefusedException refused) {
        reason = new IOException(refused.getMessage(), refused);
      }
    }
    return Optional.empty();
  }

  /** Requests the router's external address, and throws if the Internet cannot reach it. */
  static InetAddress publicIp(Router router) throws IOException {
    InetAddress ip = router.externalIp();
    if (ip.isAnyLocalAddress()) {
      throw new IOException("the router reports no external address");
    }
    if (Multiaddr.tcp(ip.getAddress(), 0).reach() != AddressReach.PUBLIC) {
      throw new IOException(
          "the router is itself behind another one, at the private address " + ip.getHostAddress());
    }
    return ip;
  }

  private static List<Router> byNatPmp(InetAddress localIp) {
    try {
      return DefaultGateways.of(localIp).stream()
          .map(gateway -> new InetSocketAddress(gateway, NatPmpRouter.PORT))
          .<Router>map(gateway -> new NatPmpRouter(localIp, gateway))
          .toList();
    } catch (IOException failure) {
      LOG.atDebug().setCause(failure).log("Cannot read the default gateway");
      return List.of();
    }
  }

  private static List<Router> byUpnp(InetAddress localIp) {
    List<Router> routers = new ArrayList<>();
    try {
      for (URI location : SsdpSearch.from(localIp)) {
        routers.addAll(servicesAt(location, localIp));
      }
    } catch (IOException failure) {
      LOG.atDebug().setCause(failure).log("Cannot search for routers");
    }
    return routers;
  }

  private static List<Router> servicesAt(URI location, InetAddress localIp) {
    try {
      return UpnpRouter.describedAt(location, localIp);
    } catch (IOException | RouterRefusedException failure) {
      LOG.atDebug().setCause(failure).log("Cannot read the description of a UPnP device");
      return List.of();
    }
  }
}
