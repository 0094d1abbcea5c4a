package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.peer.Envelope;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerStore;
import io.defradb.multiformats.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Queues the gossipsub router's outgoing messages and control messages in the send queues of the
 * affected peers. {@link #flush} sends them once a decision is complete, so that they share a
 * frame.
 */
final class LinkOutput implements GossipOutput {
  private final Map<PeerId, GossipLink> links;
  private final PeerStore peers;
  private final BiConsumer<PeerId, List<Prune.PrunedPeer>> introductions;
  private final GossipStats stats;
  private final Set<GossipLink> changed = new LinkedHashSet<>();
  private final List<PubSub.NewPeerListener> listeners = new CopyOnWriteArrayList<>();
  private Predicate<PeerId> isExcluded = peer -> false;

  LinkOutput(
      Map<PeerId, GossipLink> links,
      PeerStore peers,
      BiConsumer<PeerId, List<Prune.PrunedPeer>> introductions,
      GossipStats stats) {
    this.stats = stats;
    this.links = links;
    this.peers = peers;
    this.introductions = introductions;
  }

  void listen(PubSub.NewPeerListener listener) {
    listeners.add(listener);
  }

  void exclude(Predicate<PeerId> peers) {
    isExcluded = peers;
  }

  void flush() {
    changed.forEach(GossipLink::flush);
    changed.clear();
  }

  private void tell(PeerId peer, Consumer<Outbox> what) {
    GossipLink link = links.get(peer);
    if (link != null && !isExcluded.test(peer)) {
      what.accept(link.outbox());
      changed.add(link);
    }
  }

  @Override
  public void announce(PeerId peer, SubscriptionChange change) {
    tell(peer, outbox -> outbox.add(change));
  }

  @Override
  public void send(PeerId peer, SignedMessage message) {
    tell(
        peer,
        outbox -> { // best effort: the peer may still request the message by its ID
          boolean isQueued = outbox.add(message);
          (isQueued ? stats.sent : stats.unsent).increment();
        });
  }

  @Override
  public void graft(PeerId peer, String topic) {
    tell(peer, outbox -> outbox.addGraft(topic));
  }

  @Override
  public void prune(PeerId peer, Prune prune) {
    tell(peer, outbox -> outbox.addPrune(prune));
  }

  @Override
  public void ihave(PeerId peer, IHave ids) {
    tell(peer, outbox -> outbox.addIhave(ids));
  }

  @Override
  public void iwant(PeerId peer, List<Bytes> ids) {
    tell(peer, outbox -> outbox.addIwant(ids));
  }

  @Override
  public void idontwant(PeerId peer, Bytes id) {
    tell(peer, outbox -> outbox.addIdontwant(id));
  }

  @Override
  public void meet(PeerId teller, List<Prune.PrunedPeer> introduced) {
    introductions.accept(teller, introduced);
  }

  @Override
  public void arrived(PeerId peer, Set<String> topics) {
    listeners.forEach(listener -> listener.arrived(peer, topics));
  }

  @Override
  public Optional<Envelope> signedRecord(PeerId peer) {
    return peers.signedRecord(peer);
  }
}
