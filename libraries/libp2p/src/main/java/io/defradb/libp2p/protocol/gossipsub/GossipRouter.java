package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The routing logic of gossipsub: tracks peers and their topic subscriptions, and decides which
 * messages are sent to which peers. A single-threaded state machine: its inputs are peers, their
 * frames and time; its decisions go to {@link GossipOutput}.
 *
 * <p>Peers are not scored. Limits bound what a peer can do to this host, and signatures what it can
 * do to a topic.
 */
final class GossipRouter {
  private final PeerId self;
  private final GossipSettings settings;
  private final SeenMessages seen;
  private final GossipOutput output;
  private final LongSupplier clock;
  private final TopicIndex index;
  private final Meshes meshes;
  private final Fanouts fanouts;
  private final Gossip gossip;
  private final Map<PeerId, GossipPeer> peers = new HashMap<>();
  private Function<PeerId, Standing> standings = peer -> Standing.FULL;

  /** Creates a router. {@code clock} returns monotonic nanoseconds. */
  GossipRouter(
      PeerId self,
      GossipSettings settings,
      SeenMessages seen,
      GossipOutput output,
      LongSupplier clock,
      RandomGenerator random,
      GossipStats stats) {
    this.self = self;
    this.settings = settings;
    this.seen = seen;
    this.output = output;
    this.clock = clock;
    this.index =
        new TopicIndex(
            settings.topicsPerPeerMax(), settings.topicBytesMax(), stats.untracked::increment);
    this.meshes = new Meshes(settings, index, output, clock, random);
    this.fanouts = new Fanouts(settings, index, random);
    this.gossip = new Gossip(settings, index, meshes, seen, output, random);
  }

  /** See {@link GossipSub#limit}. */
  void limit(Function<PeerId, Standing> other) {
    standings = other;
  }

  private boolean isFull(GossipPeer peer) {
    return standings.apply(peer.id()) == Standing.FULL;
  }

  /** See {@link GossipSub#include}. */
  void include(PeerId id) {
    GossipPeer peer = peers.get(id);
    if (peer != null) {
      startAnew(id);
      output.arrived(id, Set.copyOf(peer.topics()));
    }
  }

  /** Adds a peer that supports the protocol and sends it all subscriptions. */
  void addPeer(PeerId id, GossipProtocol protocol, boolean isOutbound) {
    removePeer(id);
    peers.put(id, new GossipPeer(id, protocol, isOutbound));
    announceAll(id);
  }

  /** Sets the version negotiated with the peer. */
  void agreed(PeerId id, GossipProtocol protocol) {
    GossipPeer peer = peers.get(id);
    if (peer != null) {
      peer.setProtocol(protocol);
    }
  }

  /**
   * Sends all subscriptions again after the stream to a peer was lost, because the peer has
   * discarded them.
   */
  void startAnew(PeerId id) {
    GossipPeer peer = peers.get(id);
    if (peer != null) {
      meshes.forget(peer);
      announceAll(id);
      peer.privateTopics()
          .forEach(topic -> output.announce(id, new SubscriptionChange(topic, true)));
    }
  }

  private void announceAll(PeerId id) {
    for (String topic : meshes.topics()) {
      output.announce(id, new SubscriptionChange(topic, true));
    }
  }

  void removePeer(PeerId id) {
    GossipPeer peer = peers.remove(id);
    if (peer != null) {
      index.leaveAll(peer);
      meshes.forget(peer);
      fanouts.forget(peer);
    }
  }

  boolean hasPeer(PeerId id) {
    return peers.containsKey(id);
  }

  void join(String topic) {
    announce(new SubscriptionChange(topic, true));
    meshes.join(topic, fanouts.remove(topic));
  }

  void leave(String topic) {
    announce(new SubscriptionChange(topic, false));
    meshes.leave(topic);
  }

  private void announce(SubscriptionChange change) {
    for (GossipPeer peer : peers.values()) {
      if (!peer.privateTopics().contains(change.topic())) {
        output.announce(peer.id(), change);
      }
    }
  }

  /** See {@link PubSub#subscribeAt}. */
  void subscribeAt(PeerId id, Set<String> topics) {
    GossipPeer peer = peers.get(id);
    if (peer == null) {
      return;
    }
    Set<String> before = peer.privateTopics();
    peer.setPrivateTopics(topics);
    before.stream()
        .filter(topic -> !topics.contains(topic) && !meshes.isJoined(topic))
        .forEach(topic -> output.announce(id, new SubscriptionChange(topic, false)));
    topics.stream()
        .filter(topic -> !before.contains(topic))
        .forEach(topic -> output.announce(id, new SubscriptionChange(topic, true)));
  }

  /** Handles the subscriptions and control messages of a frame. */
  void received(PeerId from, Rpc rpc) {
    GossipPeer peer = peers.get(from);
    if (peer == null) {
      return;
    }
    for (SubscriptionChange change : rpc.subscriptions()) {
      subscriptionChanged(peer, change);
    }
    if (peer.isNew()) {
      output.arrived(peer.id(), Set.copyOf(peer.topics()));
    }
    Control control = rpc.control();
    gossip.declined(peer, control.idontwant());
    control.grafts().forEach(topic -> meshes.grafted(peer, topic));
    for (Prune prune : control.prunes()) {
      if (meshes.pruned(peer, prune) && !prune.peers().isEmpty()) {
        output.meet(peer.id(), prune.peers());
      }
    }
    if (isFull(peer)) {
      gossip.offered(peer, control.ihave());
      gossip.asked(peer, control.iwant());
    }
  }

  private void subscriptionChanged(GossipPeer peer, SubscriptionChange change) {
    String topic = change.topic();
    if (change.isJoined() && index.join(peer, topic)) {
      meshes.peerJoined(peer, topic);
    } else if (!change.isJoined() && index.leave(peer, topic)) {
      meshes.peerLeft(peer, topic);
      fanouts.peerLeft(peer, topic);
    }
  }

  /**
   * Handles a message with a valid signature. Returns whether it must be validated: its topic is
   * subscribed, it is from another author and was not seen before.
   */
  boolean arrived(PeerId from, SignedMessage message) {
    Bytes id = message.id();
    Standing standing = standings.apply(from);
    boolean isNew =
        meshes.isJoined(message.topic())
            && !message.from().equals(self.bytes())
            && (standing == Standing.FULL
                || (standing == Standing.DIRECT && message.from().equals(from.bytes())))
            && seen.add(id, clock.getAsLong());
    GossipPeer sender = peers.get(from);
    if (isNew && sender != null) {
      gossip.decline(sender, id, message);
    }
    return isNew;
  }

  /** Forwards a message that passed validation. */
  void accepted(PeerId from, SignedMessage message) {
    if (standings.apply(from) != Standing.FULL) {
      return;
    }
    Bytes id = message.id();
    gossip.remember(id, message);
    Set<GossipPeer> targets = targets(message.topic(), false);
    targets.removeIf(peer -> !isFull(peer));
    sendAll(targets, id, message, peers.get(from));
  }

  /** Sends an own message to the selected peers and returns their number. */
  int publish(SignedMessage message, Predicate<PeerId> isMeant) {
    Bytes id = message.id();
    seen.add(id, clock.getAsLong());
    Set<GossipPeer> targets = new LinkedHashSet<>(targets(message.topic(), settings.isFlooding()));
    Set<GossipPeer> subscribers = index.peers(message.topic());
    boolean isAnyFull = false;
    boolean isForAllFull = true;
    for (GossipPeer peer : subscribers) {
      Standing standing = standings.apply(peer.id());
      boolean isRecipient = standing != Standing.EXCLUDED && isMeant.test(peer.id());
      if (!isRecipient) {
        targets.remove(peer);
      } else if (standing == Standing.DIRECT) {
        targets.add(peer);
      }
      isAnyFull |= standing == Standing.FULL;
      isForAllFull &= isRecipient || standing != Standing.FULL;
    }
    // The next heartbeat advertises a remembered message to all subscribers with full standing.
    if (isForAllFull && (isAnyFull || subscribers.isEmpty())) {
      gossip.remember(id, message);
    }
    return sendAll(targets, id, message, null);
  }

  private Set<GossipPeer> targets(String topic, boolean isFlooding) {
    if (isFlooding) {
      return index.peers(topic);
    }
    Set<GossipPeer> targets = new LinkedHashSet<>();
    for (GossipPeer peer : index.peers(topic)) {
      if (!peer.protocol().hasMesh()) {
        targets.add(peer);
      }
    }
    targets.addAll(
        meshes.isJoined(topic)
            ? meshes.peers(topic)
            : fanouts.publishing(topic, clock.getAsLong()));
    return targets;
  }

  private int sendAll(
      Set<GossipPeer> targets, Bytes id, SignedMessage message, @Nullable GossipPeer sender) {
    int count = 0;
    for (GossipPeer peer : targets) {
      boolean isAuthor = peer.id().bytes().equals(message.from());
      if (peer != sender && !isAuthor && peer.wants(id)) {
        output.send(peer.id(), message);
        count++;
      }
    }
    return count;
  }

  /** Performs periodic maintenance; call it every {@link GossipSettings#heartbeat}. */
  void heartbeat() {
    long now = clock.getAsLong();
    peers.values().forEach(GossipPeer::heartbeat);
    meshes.heartbeat();
    fanouts.heartbeat(now);
    gossip.heartbeat(this::isFull);
    seen.forgetOld(now);
  }

  Set<PeerId> peers(String topic) {
    Set<PeerId> ids = new LinkedHashSet<>();
    index.peers(topic).forEach(peer -> ids.add(peer.id()));
    return ids;
  }

  Set<PeerId> mesh(String topic) {
    Set<PeerId> ids = new LinkedHashSet<>();
    meshes.peers(topic).forEach(peer -> ids.add(peer.id()));
    return ids;
  }
}
