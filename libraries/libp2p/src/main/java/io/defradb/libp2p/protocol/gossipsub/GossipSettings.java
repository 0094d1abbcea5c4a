package io.defradb.libp2p.protocol.gossipsub;

import java.time.Duration;

/**
 * The mesh sizes, heartbeat intervals and resource limits of gossipsub, libp2p's publish/subscribe
 * protocol. {@link #DEFAULT} has the values of go-libp2p where it defines them; peers may use
 * different ones.
 *
 * @param degree D: target number of mesh peers per topic when peers are added or removed
 * @param degreeMin Dlo: below this number, peers are added
 * @param degreeMax Dhi: above this number, peers are removed
 * @param outboundMin Dout: minimum number of mesh peers that this host dialled, so that attackers
 *     cannot fill the mesh by dialling it
 * @param gossipPeersMin Dlazy: minimum number of peers outside the mesh that receive advertisements
 *     in each heartbeat
 * @param gossipFactor share of the peers outside the mesh that receive them, if that is more
 * @param historyHeartbeats heartbeats during which a message can be requested
 * @param gossipHeartbeats heartbeats during which a message is advertised
 * @param isFlooding whether own messages are sent to all peers of the topic, not only to the mesh
 * @param idontwantBytesMin message size from which IDONTWANT is sent
 * @param ihaveIdsMax message IDs sent to and accepted from one peer per heartbeat
 * @param ihaveMessagesMax IHAVE messages accepted from one peer per heartbeat
 * @param retransmissionsMax times that one peer may request the same message
 * @param idontwantIdsMax unwanted message IDs stored per peer
 * @param seenMax message IDs stored to detect duplicates; the oldest are evicted
 * @param cacheBytesMax size of the cache of messages that peers can request
 * @param outboxBytesMax size of the messages queued for one peer; further ones are dropped
 * @param validationsMax concurrent validations; further messages are dropped
 * @param topicsPerPeerMax topics stored per peer
 * @param topicBytesMax memory for the topics of all peers, each counted once per peer; when it is
 *     exhausted, only a guaranteed share per peer is stored
 * @param dialsMax concurrent dials to peers received in PRUNEs
 */
public record GossipSettings(
    int degree,
    int degreeMin,
    int degreeMax,
    int outboundMin,
    int gossipPeersMin,
    double gossipFactor,
    Duration heartbeat,
    Duration firstHeartbeat,
    int historyHeartbeats,
    int gossipHeartbeats,
    Duration fanoutTtl,
    Duration pruneBackoff,
    Duration leaveBackoff,
    Duration seenTtl,
    boolean isFlooding,
    int idontwantBytesMin,
    int ihaveIdsMax,
    int ihaveMessagesMax,
    int retransmissionsMax,
    int idontwantIdsMax,
    int seenMax,
    int cacheBytesMax,
    int outboxBytesMax,
    int validationsMax,
    int topicsPerPeerMax,
    int topicBytesMax,
    int dialsMax) {
  public static final GossipSettings DEFAULT =
      new GossipSettings(
          6,
          5,
          12,
          2,
          6,
          0.25,
          Duration.ofSeconds(1),
          Duration.ofMillis(100),
          5,
          3,
          Duration.ofSeconds(60),
          Duration.ofSeconds(60),
          Duration.ofSeconds(10),
          Duration.ofSeconds(120),
          true,
          1024,
          5000,
          10,
          3,
          1000,
          1 << 16,
          (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16),
          4 << 20,
          4096,
          1 << 16,
          64 << 20,
          8);

  /** Returns these settings with the given value of {@code isFlooding}. */
  public GossipSettings withFlooding(boolean isFlooding) {
    return new GossipSettings(
        degree,
        degreeMin,
        degreeMax,
        outboundMin,
        gossipPeersMin,
        gossipFactor,
        heartbeat,
        firstHeartbeat,
        historyHeartbeats,
        gossipHeartbeats,
        fanoutTtl,
        pruneBackoff,
        leaveBackoff,
        seenTtl,
        isFlooding,
        idontwantBytesMin,
        ihaveIdsMax,
        ihaveMessagesMax,
        retransmissionsMax,
        idontwantIdsMax,
        seenMax,
        cacheBytesMax,
        outboxBytesMax,
        validationsMax,
        topicsPerPeerMax,
        topicBytesMax,
        dialsMax);
  }
}
