package io.defradb.libp2p.host;

import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Tracks the open connections of a libp2p host by peer ID, and selects the best one to use and the
 * surplus ones to close. Modified on the host's event loop only; readable from any thread.
 */
final class ConnectionTable {
  private final Map<PeerId, List<HostConnection>> byPeer = new ConcurrentHashMap<>();
  private final AtomicInteger count = new AtomicInteger();

  int count() {
    return count.get();
  }

  void add(HostConnection connection) {
    var longer = new ArrayList<>(of(connection.remotePeer()));
    longer.add(connection);
    byPeer.put(connection.remotePeer(), List.copyOf(longer));
    count.incrementAndGet();
  }

  /** Removes a connection and returns whether it was in the table. */
  boolean remove(HostConnection connection) {
    var shorter = new ArrayList<>(of(connection.remotePeer()));
    if (!shorter.remove(connection)) {
      return false;
    }
    if (shorter.isEmpty()) {
      byPeer.remove(connection.remotePeer());
    } else {
      byPeer.put(connection.remotePeer(), List.copyOf(shorter));
    }
    count.decrementAndGet();
    return true;
  }

  /** Returns the connections to a peer, oldest first. */
  List<HostConnection> of(PeerId peer) {
    return byPeer.getOrDefault(peer, List.of());
  }

  /**
   * Returns the open connection to use for a new stream: a direct one rather than a relayed one,
   * then the one with the most streams, or the newest of several with equally many.
   */
  Optional<HostConnection> best(PeerId peer) {
    HostConnection best = null;
    for (HostConnection connection : of(peer)) {
      if (connection.isOpen() && (best == null || compareUse(connection, best) >= 0)) {
        best = connection;
      }
    }
    return Optional.ofNullable(best);
  }

  private static int compareUse(HostConnection a, HostConnection b) {
    int order = Boolean.compare(b.isLimited(), a.isLimited());
    if (order == 0) {
      order = Boolean.compare(b.remoteAddress().isRelayed(), a.remoteAddress().isRelayed());
    }
    return order != 0 ? order : Integer.compare(a.streamCount(), b.streamCount());
  }

  /**
   * Returns the relayed connections to a peer that a newer, direct one replaces. A relayed
   * connection that is newer than the direct one stays: the peer may have lost the direct one.
   */
  List<HostConnection> replaceable(PeerId peer) {
    List<HostConnection> replaceable = new ArrayList<>();
    List<HostConnection> older = new ArrayList<>();
    for (HostConnection connection : of(peer)) {
      if (connection.remoteAddress().isRelayed()) {
        older.add(connection);
      } else if (connection.isOpen()) {
        replaceable.addAll(older);
        older.clear();
      }
    }
    return replaceable;
  }

  Collection<HostConnection> all() {
    List<HostConnection> all = new ArrayList<>();
    byPeer.values().forEach(all::addAll);
    return all;
  }

  int countPeers() {
    return byPeer.size();
  }

  /**
   * Returns the connections to close so that {@code low} remain: those with the fewest streams
   * first, and none younger than {@code graceNanos} or to a peer that is needed.
   */
  List<HostConnection> surplus(int low, long graceNanos, Predicate<PeerId> isNeeded) {
    return all().stream()
        .filter(connection -> !isNeeded.test(connection.remotePeer()))
        .filter(connection -> connection.ageNanos() > graceNanos)
        .sorted(
            Comparator.comparingInt(HostConnection::streamCount)
                .thenComparing(Comparator.comparingLong(HostConnection::ageNanos).reversed()))
        .limit(Math.max(0, count() - low))
        .toList();
  }
}
