package io.defradb.replication.protocol.rights;

import io.defradb.cache.LruMap;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Knows which peers may serve the rights protocol. The commits of a peer can be merged after it has
 * disconnected, so such a peer is remembered for a while. Thread-safe.
 */
final class PeerSupport {
  private static final long REMEMBERED_NANOS = Duration.ofMinutes(2).toNanos();
  private static final int REMEMBERED_MAX = 10_000;

  private final EventLoop loop;
  private final Map<PeerId, Set<Connection>> connections = new HashMap<>();
  private final Map<PeerId, Long> disconnectedAt = new LruMap<>(REMEMBERED_MAX);

  PeerSupport(EventLoop loop) {
    this.loop = loop;
  }

  synchronized void connected(Connection connection) {
    connections.computeIfAbsent(connection.remotePeer(), _ -> new HashSet<>()).add(connection);
  }

  /** Returns whether the peer has another connection. */
  synchronized boolean disconnected(Connection connection) {
    PeerId peer = connection.remotePeer();
    if (mayServe(connection)) {
      disconnectedAt.put(peer, loop.nanoTime());
    }
    return connections.computeIfPresent(
            peer, (_, open) -> open.remove(connection) && open.isEmpty() ? null : open)
        != null;
  }

  synchronized boolean mayHaveRights(PeerId peer) {
    Set<Connection> open = connections.get(peer);
    if (open != null) {
      return open.stream().anyMatch(PeerSupport::mayServe);
    }
    Long since = disconnectedAt.get(peer);
    return since != null && loop.nanoTime() - since < REMEMBERED_NANOS;
  }

  /** Returns true also for a connection that is not identified yet. */
  private static boolean mayServe(Connection connection) {
    Set<String> protocols = connection.protocols();
    return protocols.isEmpty() || protocols.contains(RightsRequest.PROTOCOL);
  }
}
