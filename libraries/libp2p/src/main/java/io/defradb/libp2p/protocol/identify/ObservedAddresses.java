package io.defradb.libp2p.protocol.identify;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.AddressOrigin;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.identify.AddressReports.Report;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Discovers this host's external addresses by collecting the addresses at which connected peers
 * observe it, as reported in libp2p's identify protocol. An address that several of them report is
 * announced, and stays so while one of them reports it, unless peers cannot dial it. The state is
 * used on the host's event loop only.
 */
public final class ObservedAddresses {
  private final NetworkHost host;
  private final Map<Connection, Report> reports = new LinkedHashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private final RecentIps ips;
  private Set<Multiaddr> agreed = Set.of();
  private volatile List<Multiaddr> candidates = List.of();
  private Set<Multiaddr> reachable = Set.of();
  private Set<Multiaddr> unreachable = Set.of();

  private ObservedAddresses(NetworkHost host) {
    this.host = host;
    this.ips = new RecentIps(host.loop().nanoTime());
  }

  /** Starts to collect the addresses of a host. Identify must be served, too. */
  public static ObservedAddresses of(NetworkHost host) {
    var addresses = new ObservedAddresses(host);
    host.listen(addresses.new Reports());
    host.onAddressesChanged(() -> host.loop().execute(addresses::update));
    return addresses;
  }

  /**
   * Returns addresses at which this host may be reachable although it does not listen there: those
   * that peers report, most frequent first, and its listen port at the reported IP. Thread-safe.
   */
  public List<Multiaddr> candidates() {
    return candidates;
  }

  /**
   * Returns the address at which the peer of an open connection sees this host. Call it on the
   * host's event loop.
   */
  public Optional<Multiaddr> reportedBy(Connection connection) {
    return Optional.ofNullable(reports.get(connection)).map(Report::observed);
  }

  /**
   * Registers a callback for the event that this host has an IP that it did not have recently, as
   * after its router was restarted. Peers that often report new IPs are not believed. The callback
   * runs on the host's event loop. Call this method there or before the host listens.
   */
  public void onNewIp(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Sets which addresses peers have tried to dial. Call it on the host's event loop.
   *
   * @param reached addresses that are announced although few peers report them
   * @param failed addresses that are not announced
   */
  public void setTried(Collection<Multiaddr> reached, Collection<Multiaddr> failed) {
    reachable = new LinkedHashSet<>(reached);
    unreachable = Set.copyOf(failed);
    update();
  }

  private final class Reports implements ConnectionListener {
    @Override
    public void observed(Connection connection, Multiaddr address) {
      reports.put(connection, new Report(observer(connection), connection.localAddress(), address));
      update();
    }

    @Override
    public void disconnected(Connection connection) {
      if (reports.remove(connection) != null) {
        update();
      }
    }
  }

  /** Returns the peer's network, or the ID of a peer in a private network. */
  private static Bytes observer(Connection connection) {
    Multiaddr remote = connection.remoteAddress();
    return remote.reach() == AddressReach.PUBLIC
        ? remote.sourceNetwork()
        : connection.remotePeer().bytes();
  }

  private void update() {
    List<Multiaddr> listening = host.listenAddresses();
    AddressReports counted = AddressReports.of(reports.values(), listening);
    candidates = counted.candidates();
    agreed = counted.agreed(agreed);
    Set<Multiaddr> announced = new LinkedHashSet<>(agreed);
    announced.removeAll(unreachable);
    reachable.stream()
        .filter(address -> !listening.contains(address) && isCurrent(address))
        .forEach(announced::add);
    host.announce(AddressOrigin.OBSERVED, List.copyOf(announced));
    noteIps(listening);
  }

  /** Returns false if all peers see this host at other IPs, as after its router got another one. */
  private boolean isCurrent(Multiaddr address) {
    Multiaddr.Part ip = ip(address);
    List<Multiaddr.Part> seen =
        candidates.stream()
            .map(ObservedAddresses::ip)
            .filter(other -> other.protocol() == ip.protocol())
            .toList();
    return seen.isEmpty() || seen.contains(ip);
  }

  private void noteIps(List<Multiaddr> listening) {
    Map<Multiaddr.Part, Set<Bytes>> observers = new LinkedHashMap<>();
    candidates.forEach(address -> observers.put(ip(address), new LinkedHashSet<>()));
    for (Report report : reports.values()) {
      Set<Bytes> known = observers.get(ip(report.observed()));
      if (known != null) {
        known.add(report.observer());
      }
    }
    List<Multiaddr.Part> own = listening.stream().map(ObservedAddresses::ip).toList();
    if (ips.note(own, observers, host.loop().nanoTime())) {
      listeners.forEach(Runnable::run);
    }
  }

  private static Multiaddr.Part ip(Multiaddr address) {
    return address.parts().getFirst();
  }
}
