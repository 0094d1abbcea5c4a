package io.defradb.libp2p.protocol.identify;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts how many independent peers report each external address of this host in libp2p's identify
 * protocol, to decide which addresses to announce.
 *
 * @param exact observers by address, for connections that use the host's listen port; others can
 *     dial these addresses if the router lets them in
 * @param predicted observers by address, where the port is only assumed to be the listen port
 */
record AddressReports(Map<Multiaddr, Set<Bytes>> exact, Map<Multiaddr, Set<Bytes>> predicted) {
  /** Number of independent peers that must report an address before it is announced. */
  static final int OBSERVERS_MIN = 3;

  private static final int CANDIDATES_MAX = 8;

  /**
   * The address at which a peer sees this host.
   *
   * @param observer what makes peers independent of each other, such as their network
   * @param local the address of the connection on this host
   */
  record Report(Bytes observer, Multiaddr local, Multiaddr observed) {}

  /**
   * Counts reports.
   *
   * @param listening the addresses on which the host listens; they need no reports
   */
  static AddressReports of(Collection<Report> reports, List<Multiaddr> listening) {
    var counted = new AddressReports(new LinkedHashMap<>(), new LinkedHashMap<>());
    for (Report report : reports) {
      if (report.observed.reach() == AddressReach.LOOPBACK
          || !hasSameProtocols(report.observed, report.local)) {
        continue;
      }
      if (listening.stream().anyMatch(own -> withoutIp(own).equals(withoutIp(report.local)))) {
        add(counted.exact, report.observed, report.observer);
      }
      for (Multiaddr own : listening) {
        if (own.reach() != AddressReach.LOOPBACK && isPredictable(own, report.observed)) {
          add(counted.predicted, withIpOf(report.observed, own), report.observer);
        }
      }
    }
    counted.exact.keySet().removeAll(listening);
    counted.predicted.keySet().removeAll(listening);
    return counted;
  }

  private static void add(Map<Multiaddr, Set<Bytes>> to, Multiaddr address, Bytes observer) {
    to.computeIfAbsent(address, _ -> new HashSet<>()).add(observer);
  }

  /**
   * Returns whether a listen address is probably reachable at the reported IP. That holds for TCP
   * and QUIC alike, whichever the peer is connected by.
   */
  private static boolean isPredictable(Multiaddr own, Multiaddr observed) {
    AddressProtocol last = own.last().protocol();
    boolean isSameIpVersion =
        own.parts().getFirst().protocol() == observed.parts().getFirst().protocol();
    return hasSameProtocols(own, observed)
        || (isSameIpVersion && (last == AddressProtocol.TCP || last == AddressProtocol.QUIC_V1));
  }

  private static boolean hasSameProtocols(Multiaddr one, Multiaddr other) {
    return protocols(one).equals(protocols(other));
  }

  private static List<AddressProtocol> protocols(Multiaddr address) {
    return address.parts().stream().map(Multiaddr.Part::protocol).toList();
  }

  /** Returns everything after the IP. */
  private static List<Multiaddr.Part> withoutIp(Multiaddr address) {
    return address.parts().subList(1, address.parts().size());
  }

  private static Multiaddr withIpOf(Multiaddr observed, Multiaddr own) {
    List<Multiaddr.Part> parts = new ArrayList<>(own.parts());
    parts.set(0, observed.parts().getFirst());
    return new Multiaddr(parts);
  }

  /**
   * Returns the addresses on which enough peers agree. An address agreed on before needs only one
   * of them, so that it does not come and go.
   */
  Set<Multiaddr> agreed(Set<Multiaddr> previous) {
    Set<Multiaddr> agreed = new LinkedHashSet<>();
    exact.forEach((address, observers) -> {
      if (observers.size() >= OBSERVERS_MIN || previous.contains(address)) {
        agreed.add(address);
      }
    });
    return agreed;
  }

  /** Returns all reported addresses, then the predicted ones; the most frequent of each first. */
  List<Multiaddr> candidates() {
    Set<Multiaddr> all = new LinkedHashSet<>(mostFrequent(exact));
    all.addAll(mostFrequent(predicted));
    return all.stream().limit(CANDIDATES_MAX).toList();
  }

  private static List<Multiaddr> mostFrequent(Map<Multiaddr, Set<Bytes>> observers) {
    return observers.entrySet().stream()
        .sorted( // stable
            Comparator.comparingInt(
                (Map.Entry<Multiaddr, Set<Bytes>> entry) -> -entry.getValue().size()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
