package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.host.FairShareLimiter;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Indexes which connected peers subscribe to which gossipsub topics, in both directions and within
 * a memory limit. Subscriptions above a peer's limit or the total limit are ignored, but every peer
 * has a guaranteed share.
 */
final class TopicIndex {
  /** Memory of an entry besides the topic name, partly needed once per peer. */
  private static final int ENTRY_BYTES = 200;

  /**
   * Guaranteed memory per peer, enough for about two hundred documents or any number of
   * collections.
   */
  private static final int FAIR_BYTES = 64 << 10;

  private final int perPeerMax;
  private final FairShareLimiter<GossipPeer> bytes;
  private final Runnable onRefused;
  private final Map<String, Set<GossipPeer>> peersByTopic = new HashMap<>();

  /**
   * Creates an index. {@code onRefused} runs for each subscription ignored because of a limit or an
   * overlong name.
   */
  TopicIndex(int perPeerMax, int bytesMax, Runnable onRefused) {
    this.perPeerMax = perPeerMax;
    this.bytes = new FairShareLimiter<>(bytesMax, FAIR_BYTES);
    this.onRefused = onRefused;
  }

  /** Stores a subscription and returns whether the index changed. */
  boolean join(GossipPeer peer, String topic) {
    if (peer.topics().contains(topic)) {
      return false;
    }
    boolean hasRoom =
        peer.topics().size() < perPeerMax
            && topic.length() <= PubSub.TOPIC_BYTES_MAX
            && bytes.tryAcquire(peer, bytesOf(topic));
    if (hasRoom) {
      peer.topics().add(topic);
      peersByTopic.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(peer);
    } else {
      onRefused.run();
    }
    return hasRoom;
  }

  private static int bytesOf(String topic) {
    return ENTRY_BYTES + Character.BYTES * topic.length();
  }

  /** Removes a subscription and returns whether the index changed. */
  boolean leave(GossipPeer peer, String topic) {
    boolean isGone = peer.topics().remove(topic);
    if (isGone) {
      forget(peer, topic);
    }
    return isGone;
  }

  void leaveAll(GossipPeer peer) {
    peer.topics().forEach(topic -> forget(peer, topic));
    peer.topics().clear();
  }

  private void forget(GossipPeer peer, String topic) {
    Set<GossipPeer> peers = peersByTopic.get(topic);
    if (peers != null && peers.remove(peer)) {
      bytes.release(peer, bytesOf(topic));
      if (peers.isEmpty()) {
        peersByTopic.remove(topic);
      }
    }
  }

  /** Returns a live view of the subscribers, in the order of their subscription. */
  Set<GossipPeer> peers(String topic) {
    return peersByTopic.getOrDefault(topic, Set.of());
  }
}
