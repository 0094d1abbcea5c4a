package io.defradb.libp2p.portmap;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.AddressOrigin;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes the home router forward the ports on which a host listens, by UPnP or NAT-PMP, and
 * announces the resulting public addresses. The mappings are renewed periodically, so they return
 * after a restart of the router. Thread-safe.
 */
public final class PortMapping implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration RENEWAL_PAUSE = Duration.ofSeconds(30);
  private static final Duration RELEASE_LIMIT = Duration.ofSeconds(2);
  private static final int NETWORKS_MAX = 8;

  /**
   * The result of the last request to the router. Both parts are empty before the first.
   *
   * @param addresses the public addresses that the router forwards to this host
   * @param error the reason why there are none, for users
   */
  @PublicApi
  public record State(List<Multiaddr> addresses, @Nullable String error) {}

  private final NetworkHost host;
  private final RandomGenerator random;
  private final ScheduledExecutorService worker;
  private volatile State state = new State(List.of(), null);

  /** The mappings on the router in use. Used by the worker only. */
  private @Nullable MappedPorts ports;

  private PortMapping(NetworkHost host, RandomGenerator random, ThreadFactory threads) {
    this.host = host;
    this.random = random;
    this.worker = Executors.newSingleThreadScheduledExecutor(threads);
  }

  /** Starts to map the ports of a host that listens, on a thread of its own. */
  @SuppressWarnings("FutureReturnValueIgnored") // ends with the worker
  public static PortMapping start(NetworkHost host, RandomGenerator random, ThreadFactory threads) {
    var mapping = new PortMapping(host, random, threads);
    mapping.worker.scheduleWithFixedDelay(
        host.loop().taskFailures().guard("Mapping ports", mapping::update),
        0,
        RENEWAL_PAUSE.toSeconds(),
        TimeUnit.SECONDS);
    return mapping;
  }

  public State state() {
    return state;
  }

  private void update() {
    State next;
    try {
      next = new State(renew(), null);
    } catch (IOException | RuntimeException failure) {
      next =
          new State(
              List.of(),
              Objects.requireNonNullElse(failure.getMessage(), "the router does not respond"));
    }
    if (!next.equals(state) && !worker.isShutdown()) {
      state = next;
      log(next);
      host.announce(AddressOrigin.MAPPED, next.addresses());
    }
  }

  private static void log(State state) {
    if (state.error() == null) {
      LOG.atInfo().addKeyValue("Addresses", state.addresses()).log("The router forwards ports");
    } else {
      LOG.atWarn().addKeyValue("Error", state.error()).log("Port mapping failed");
    }
  }

  /** Renews the mappings on the router in use, or searches for another one. */
  private List<Multiaddr> renew() throws IOException {
    Map<InetAddress, List<Multiaddr>> listening = privateAddresses();
    if (ports != null) {
      try {
        return ports.renew(at(ports.localIp(), listening));
      } catch (IOException | RouterRefusedException failure) {
        // A restarted router may have other URLs.
        LOG.atDebug().setCause(failure).log("Cannot renew the port mappings");
        release();
      }
    }
    if (listening.isEmpty()) {
      throw new IOException("no listen address is in a private IPv4 network");
    }
    Router router = RouterSearch.from(listening.keySet().stream().limit(NETWORKS_MAX).toList());
    if (worker.isShutdown()) {
      return List.of();
    }
    ports = new MappedPorts(router, random);
    return ports.renew(at(router.localIp(), listening));
  }

  private static List<Multiaddr> at(InetAddress ip, Map<InetAddress, List<Multiaddr>> listening)
      throws IOException {
    List<Multiaddr> addresses = listening.get(ip);
    if (addresses == null) {
      throw new IOException("this machine has left the router's network");
    }
    return addresses;
  }

  /** Returns the host's listen addresses in private IPv4 networks, by their IP address. */
  private Map<InetAddress, List<Multiaddr>> privateAddresses() throws IOException {
    Map<InetAddress, List<Multiaddr>> byIp = new LinkedHashMap<>();
    for (Multiaddr address : host.listenAddresses()) {
      Multiaddr.Part first = address.parts().getFirst();
      if (first.protocol() == AddressProtocol.IP4 && address.reach() == AddressReach.PRIVATE) {
        InetAddress ip = InetAddress.getByAddress(first.value().toArray());
        byIp.computeIfAbsent(ip, key -> new ArrayList<>()).add(address);
      }
    }
    return byIp;
  }

  private void release() {
    if (ports != null) {
      ports.release();
      ports = null;
    }
  }

  /** Removes the mappings, and waits at most two seconds for the router. */
  @Override
  public synchronized void close() {
    if (worker.isShutdown()) {
      return;
    }
    worker.execute(this::release);
    worker.shutdown();
    if (!state.addresses().isEmpty()) {
      try {
        if (!worker.awaitTermination(RELEASE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
          LOG.warn("The router has not confirmed the removal of the port mappings");
        }
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
