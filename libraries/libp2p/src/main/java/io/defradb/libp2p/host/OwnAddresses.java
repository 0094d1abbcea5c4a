package io.defradb.libp2p.host;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.Transport;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tracks the listen, observed and relayed addresses that a libp2p host announces to other peers,
 * and reports changes to listeners. Thread-safe.
 */
final class OwnAddresses {
  private final List<Transport.Listener> bound = new CopyOnWriteArrayList<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<AddressOrigin, List<Multiaddr>> found = new EnumMap<>(AddressOrigin.class);
  private volatile List<Multiaddr> lastListening = List.of();

  void add(Transport.Listener listener) {
    bound.add(listener);
  }

  /** Returns the addresses on which the host listens, with wildcards replaced. */
  List<Multiaddr> listening() {
    return ListenAddresses.resolve(bound.stream().map(Transport.Listener::address).toList());
  }

  /** Returns whether the host listens on a wildcard or on any address other than loopback. */
  boolean isBeyondLoopback() {
    return bound.stream()
        .map(Transport.Listener::address)
        .anyMatch(address ->
            ListenAddresses.isWildcard(address) || address.reach() != AddressReach.LOOPBACK);
  }

  /** Returns all addresses: those on which the host listens, then the others by their origin. */
  List<Multiaddr> all() {
    Set<Multiaddr> all = new LinkedHashSet<>(listening());
    synchronized (found) {
      found.values().forEach(all::addAll);
    }
    return List.copyOf(all);
  }

  List<Multiaddr> of(AddressOrigin origin) {
    synchronized (found) {
      return found.getOrDefault(origin, List.of());
    }
  }

  /** Replaces the addresses of one origin and notifies the listeners if they differ. */
  void replace(AddressOrigin origin, List<Multiaddr> addresses) {
    List<Multiaddr> before;
    synchronized (found) {
      before = found.put(origin, List.copyOf(addresses));
    }
    if (!addresses.equals(before == null ? List.of() : before)) {
      listeners.forEach(Runnable::run);
    }
  }

  /**
   * Notifies the listeners if this machine has other addresses than at the last call, as after it
   * was moved to another network.
   */
  void refresh() {
    List<Multiaddr> listening = listening();
    if (!listening.equals(lastListening)) {
      lastListening = listening;
      listeners.forEach(Runnable::run);
    }
  }

  void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Stops listening. */
  void close() {
    bound.forEach(Transport.Listener::close);
  }
}
