package io.defradb.libp2p.protocol.identify;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.RateLimiter;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the recent IP addresses of this libp2p host, to detect when it has moved to a new
 * network. A host with several addresses thus does not seem to move between them. Peers report some
 * of the addresses. A single report of a new IP is accepted, because after a move there may be only
 * one peer that can report it, but only a few such reports per peer and hour are accepted.
 */
final class RecentIps {
  /** Number of IPs to remember, unless the host currently has more. */
  private static final int IPS_MAX = 16;

  private static final Duration PERIOD = Duration.ofHours(1);

  /** Maximum number of new IPs accepted per hour from one peer. */
  private static final int NEW_OF_OBSERVER_MAX = 8;

  /** Maximum number of new IPs accepted per hour from all peers together. */
  private static final int NEW_MAX = 512;

  private final Set<Multiaddr.Part> ips = new LinkedHashSet<>();
  private final RateLimiter<Bytes> newIpLimiter;

  RecentIps(long nowNanos) {
    newIpLimiter = new RateLimiter<>(PERIOD, NEW_OF_OBSERVER_MAX, NEW_MAX, nowNanos);
  }

  /**
   * Notes the present IPs and returns whether one of them is new.
   *
   * @param own the IPs of this machine
   * @param reported the observers of each IP that peers report
   */
  boolean note(
      Collection<Multiaddr.Part> own, Map<Multiaddr.Part, Set<Bytes>> reported, long nowNanos) {
    Set<Multiaddr.Part> present = new LinkedHashSet<>(own);
    reported.forEach((ip, observers) -> {
      if (ips.contains(ip)
          || present.contains(ip)
          || observers.stream().anyMatch(it -> newIpLimiter.tryAcquire(it, nowNanos))) {
        present.add(ip);
      }
    });
    boolean hasNew = !ips.containsAll(present);
    ips.removeAll(present); // the latest are the last
    ips.addAll(present);
    int kept = Math.max(IPS_MAX, present.size());
    ips.stream().limit(Math.max(0, ips.size() - kept)).toList().forEach(ips::remove);
    return hasNew;
  }
}
