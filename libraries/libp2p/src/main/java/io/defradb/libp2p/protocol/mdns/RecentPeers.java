package io.defradb.libp2p.protocol.mdns;

import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Rate-limits dials to libp2p peers discovered by mDNS, by remembering the recently dialled ones.
 * Announcements are not authenticated, so both the frequency of dials and the number of dialled
 * peers are limited.
 */
final class RecentPeers {
  private static final Duration PAUSE = Duration.ofMinutes(1);

  /** Peers dialled within {@link #PAUSE}, and peers that stay connected. */
  private static final int PEERS_MAX = 64;

  private final Map<PeerId, Long> dialledNanos = new LinkedHashMap<>();
  private final Set<PeerId> connected = new HashSet<>();

  /**
   * Returns whether to dial the peer: at most once in {@link #PAUSE}, at most {@value #PEERS_MAX}
   * peers in that time, and none while as many are connected because of their announcements.
   *
   * @param open the peers to which a connection is open
   */
  boolean add(PeerId peer, Collection<PeerId> open, long nowNanos) {
    dialledNanos.forEach((dialled, atNanos) -> {
      if (open.contains(dialled)) {
        connected.add(dialled);
      }
    });
    connected.retainAll(open);
    dialledNanos.values().removeIf(dialled -> nowNanos - dialled >= PAUSE.toNanos());
    return connected.size() < PEERS_MAX
        && dialledNanos.size() < PEERS_MAX
        && dialledNanos.putIfAbsent(peer, nowNanos) == null;
  }

  /** Lets all peers be dialled again, because this machine's networks have changed. */
  void allowAgain() {
    connected.addAll(dialledNanos.keySet()); // the next call removes those without a connection
    dialledNanos.clear();
  }
}
