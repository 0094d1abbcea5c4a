package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks gossipsub's PRUNE backoffs: for each topic and peer, the time until which the peer must
 * not be grafted into the topic's mesh again.
 */
final class Backoffs {
  /** The longest back-off that a peer can request. */
  static final Duration MAX = Duration.ofHours(1);

  private final Map<String, Map<PeerId, Long>> endsByTopic = new HashMap<>();
  private final long slackNanos;

  Backoffs(Duration slack) {
    this.slackNanos = slack.toNanos();
  }

  /** Starts a back-off, unless one that ends later is active. */
  void begin(String topic, PeerId peer, Duration length, long now) {
    Duration bounded = length.compareTo(MAX) < 0 ? length : MAX;
    endsByTopic
        .computeIfAbsent(topic, _ -> new HashMap<>())
        .merge(peer, now + bounded.toNanos(), (a, b) -> a - b > 0 ? a : b);
  }

  /** Returns whether a GRAFT from the peer must be rejected now. */
  boolean isOpen(String topic, PeerId peer, long now) {
    Long end = endsByTopic.getOrDefault(topic, Map.of()).get(peer);
    return end != null && end - now > 0;
  }

  /**
   * Returns whether this host may graft the peer. It waits a little longer than the back-off,
   * because the peer's started later, and a premature GRAFT would restart it.
   */
  boolean isOver(String topic, PeerId peer, long now) {
    Long end = endsByTopic.getOrDefault(topic, Map.of()).get(peer);
    return end == null || now - end > slackNanos;
  }

  void forgetEnded(long now) {
    endsByTopic.values().forEach(ends -> ends.values().removeIf(end -> now - end > slackNanos));
    endsByTopic.values().removeIf(Map::isEmpty);
  }
}
