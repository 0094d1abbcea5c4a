package io.defradb.replication.protocol.subdag;

import io.defradb.cache.LruMap;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.Map;

/**
 * Counts the requests for blocks that peers have not made before. A growing count shows the sender
 * of a commit that the peer's download advances, although its connections break. Thread-safe.
 */
final class ServedRequests {
  private static final int REQUESTS_MAX = 4096;
  private static final int PEERS_MAX = 1024;

  private final Map<Request, Boolean> recent = new LruMap<>(REQUESTS_MAX);
  private final Map<PeerId, Long> counts = new LruMap<>(PEERS_MAX);

  private record Request(PeerId peer, Cid cid, int offset) {}

  synchronized void add(PeerId peer, Cid cid, int offset) {
    if (recent.put(new Request(peer, cid, offset), true) == null) {
      counts.merge(peer, 1L, Long::sum);
    }
  }

  synchronized long count(PeerId peer) {
    return counts.getOrDefault(peer, 0L);
  }
}
