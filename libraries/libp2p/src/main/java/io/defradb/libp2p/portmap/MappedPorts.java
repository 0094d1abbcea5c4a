package io.defradb.libp2p.portmap;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * Creates, renews and removes the port forwardings on a NAT router that let peers reach this libp2p
 * host's listen ports. Not thread-safe.
 */
final class MappedPorts {
  private static final Logger LOG = Loggers.get("net");

  /** Time after which the router removes the mappings of a host that was killed. */
  private static final Duration LEASE = Duration.ofMinutes(10);

  private static final int ATTEMPTS = 3;
  private static final int DYNAMIC_PORT_MIN = 49_152;
  private static final int PORTS = 65_536;

  private final Router router;
  private final RandomGenerator random;
  private final Map<LocalPort, Integer> externalPorts = new LinkedHashMap<>();

  MappedPorts(Router router, RandomGenerator random) {
    this.router = router;
    this.random = random;
  }

  /** Returns the address of this machine to which the router forwards. */
  InetAddress localIp() {
    return router.localIp();
  }

  /**
   * Maps the ports of listen addresses or renews their mappings, and returns the public addresses.
   * A port that the router refuses is left out; if it refuses all, its last error is thrown.
   */
  List<Multiaddr> renew(List<Multiaddr> listening) throws IOException {
    InetAddress ip = RouterSearch.publicIp(router);
    List<Multiaddr> mapped = new ArrayList<>();
    RouterRefusedException refusal = null;
    for (Multiaddr address : listening) {
      try {
        mapped.add(address.withIp(ip.getAddress()).withPort(map(LocalPort.of(address))));
      } catch (RouterRefusedException refused) {
        refusal = refused;
      }
    }
    if (mapped.isEmpty() && refusal != null) {
      throw refusal;
    }
    return mapped;
  }

  /** Prefers the port's last or own number, and tries others if another machine has it. */
  private int map(LocalPort port) throws IOException {
    int wanted = externalPorts.getOrDefault(port, port.number());
    for (int attempt = 1; ; attempt++) {
      try {
        int granted = router.map(port, wanted, LEASE);
        externalPorts.put(port, granted);
        return granted;
      } catch (RouterRefusedException refused) {
        if (attempt == ATTEMPTS) {
          throw refused;
        }
        wanted = random.nextInt(DYNAMIC_PORT_MIN, PORTS);
      }
    }
  }

  /** Removes all mappings. Those that the router does not remove end with their lease. */
  void release() {
    externalPorts.forEach((port, externalPort) -> {
      try {
        router.unmap(port, externalPort);
      } catch (IOException | RouterRefusedException failure) {
        LOG.atDebug().setCause(failure).log("Cannot remove a port mapping");
      }
    });
    externalPorts.clear();
  }
}
