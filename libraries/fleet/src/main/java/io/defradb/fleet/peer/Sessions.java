package io.defradb.fleet.peer;

import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The admitted connections to members, and the last contacts with other hubs. Thread-safe. */
public final class Sessions {
  private final Map<PeerId, List<Session>> byPeer = new LinkedHashMap<>();
  private final Map<PeerId, Instant> hubContacts = new ConcurrentHashMap<>();
  private final Map<PeerId, Duration> clockLags = new ConcurrentHashMap<>();

  synchronized void add(Session session) {
    List<Session> longer = new ArrayList<>(of(session.peer()));
    longer.add(session);
    byPeer.put(session.peer(), List.copyOf(longer));
  }

  /** Removes the session of a connection, and returns whether there was one. */
  synchronized boolean remove(Connection connection) {
    List<Session> all = of(connection.remotePeer());
    List<Session> others =
        all.stream().filter(each -> !each.connection.equals(connection)).toList();
    if (others.isEmpty()) {
      byPeer.remove(connection.remotePeer());
    } else {
      byPeer.put(connection.remotePeer(), others);
    }
    return others.size() < all.size();
  }

  synchronized List<Session> of(PeerId peer) {
    return byPeer.getOrDefault(peer, List.of());
  }

  Optional<Session> of(Connection connection) {
    return of(connection.remotePeer()).stream()
        .filter(session -> session.connection.equals(connection))
        .findFirst();
  }

  synchronized List<Session> all() {
    return byPeer.values().stream().flatMap(List::stream).toList();
  }

  List<Session> ofHubs(FleetState state) {
    return state.charter().hubs().stream().flatMap(hub -> of(hub.peer()).stream()).toList();
  }

  public boolean isConnected(PeerId peer) {
    return !of(peer).isEmpty();
  }

  Optional<Session> newest(PeerId peer) {
    return of(peer).stream().reduce((older, newer) -> newer);
  }

  void recordHubContact(PeerId hub, Instant now) {
    hubContacts.put(hub, now);
  }

  /** Returns the last contact with another hub since this node's start. */
  Optional<Instant> hubContact(PeerId hub) {
    return Optional.ofNullable(hubContacts.get(hub));
  }

  void recordClockLag(PeerId hub, Duration lag) {
    clockLags.put(hub, lag);
  }

  /** Returns by how much another hub's clock is at least behind this node's; it can be negative. */
  Optional<Duration> clockLag(PeerId hub) {
    return Optional.ofNullable(clockLags.get(hub));
  }
}
