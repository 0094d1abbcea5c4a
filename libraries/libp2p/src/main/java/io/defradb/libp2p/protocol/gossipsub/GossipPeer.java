package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The gossipsub router's state for one connected peer: its protocol version, subscribed topics,
 * declined message IDs and per-heartbeat limits.
 */
final class GossipPeer {
  /** The topics to which this host subscribes at this peer only. */
  private Set<String> privateTopics = Set.of();

  private final PeerId id;
  private GossipProtocol protocol;
  private final boolean isOutbound;
  private final Set<String> topics = new HashSet<>();

  /**
   * IDs of messages that the peer does not want because it has them, from the current heartbeat;
   * {@code previouslyUnwanted} has those of the previous one.
   */
  private Set<Bytes> unwanted = new LinkedHashSet<>();

  private Set<Bytes> previouslyUnwanted = Set.of();
  private int ihaveCount;
  private boolean isKnown;
  private int idsAskedFor;

  /** Creates the state. {@code isOutbound} is true if this host dialled the peer. */
  GossipPeer(PeerId id, GossipProtocol protocol, boolean isOutbound) {
    this.id = id;
    this.protocol = protocol;
    this.isOutbound = isOutbound;
  }

  PeerId id() {
    return id;
  }

  GossipProtocol protocol() {
    return protocol;
  }

  /** Sets the version negotiated when the stream to the peer was opened. */
  void setProtocol(GossipProtocol protocol) {
    this.protocol = protocol;
  }

  /** Returns true on the first call only, which is made for the first frame from the peer. */
  boolean isNew() {
    boolean isNew = !isKnown;
    isKnown = true;
    return isNew;
  }

  boolean isOutbound() {
    return isOutbound;
  }

  /** Returns the live set of the peer's topics. Only {@link TopicIndex} modifies it. */
  Set<String> topics() {
    return topics;
  }

  void setUnwanted(Bytes id, int countMax) {
    if (unwanted.size() < countMax) {
      unwanted.add(id);
    }
  }

  boolean wants(Bytes messageId) {
    return !unwanted.contains(messageId) && !previouslyUnwanted.contains(messageId);
  }

  /** Counts an IHAVE and returns whether it is within the limit of this heartbeat. */
  boolean takesIhave(int countMax) {
    return ++ihaveCount <= countMax;
  }

  int idsAskedFor() {
    return idsAskedFor;
  }

  void addIdsAskedFor(int count) {
    idsAskedFor += count;
  }

  void heartbeat() {
    ihaveCount = 0;
    idsAskedFor = 0;
    previouslyUnwanted = unwanted;
    unwanted = unwanted.isEmpty() ? unwanted : new LinkedHashSet<>();
  }

  @Override
  public String toString() {
    return id.toString();
  }

  Set<String> privateTopics() {
    return privateTopics;
  }

  void setPrivateTopics(Set<String> topics) {
    privateTopics = Set.copyOf(topics);
  }
}
