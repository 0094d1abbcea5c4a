package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Implements gossipsub's IHAVE, IWANT and IDONTWANT messages, by which peers advertise message IDs,
 * request messages that they missed and decline duplicates. See gossipsub v1.0, "Gossip
 * piggybacking", and v1.2, "IDONTWANT". This recovers messages that the mesh lost.
 */
final class Gossip {
  private final GossipSettings settings;
  private final TopicIndex index;
  private final Meshes meshes;
  private final SeenMessages seen;
  private final MessageCache cache;
  private final GossipOutput output;
  private final Random random;

  Gossip(
      GossipSettings settings,
      TopicIndex index,
      Meshes meshes,
      SeenMessages seen,
      GossipOutput output,
      RandomGenerator random) {
    this.settings = settings;
    this.index = index;
    this.meshes = meshes;
    this.seen = seen;
    this.output = output;
    this.random = new Random(random.nextLong());
    this.cache =
        new MessageCache(
            settings.historyHeartbeats(), settings.gossipHeartbeats(), settings.cacheBytesMax());
  }

  /** Caches a message for peers that request it later. */
  void remember(Bytes id, SignedMessage message) {
    cache.put(id, message);
  }

  /** Handles IHAVE: requests the offered messages that are new and of a subscribed topic. */
  void offered(GossipPeer peer, List<IHave> offers) {
    if (offers.isEmpty() || !peer.takesIhave(settings.ihaveMessagesMax())) {
      return;
    }
    Set<Bytes> wanted = new LinkedHashSet<>();
    for (IHave offer : offers) {
      if (meshes.isJoined(offer.topic())) {
        offer.ids().stream().filter(id -> !seen.has(id)).forEach(wanted::add);
      }
    }
    int remaining = settings.ihaveIdsMax() - peer.idsAskedFor();
    List<Bytes> requested = new ArrayList<>(wanted);
    if (requested.size() > remaining) {
      Collections.shuffle(requested, random);
      requested = requested.subList(0, Math.max(0, remaining));
    }
    if (!requested.isEmpty()) {
      peer.addIdsAskedFor(requested.size());
      output.iwant(peer.id(), requested);
    }
  }

  /**
   * Handles IWANT: sends the requested messages that are still cached, each a limited number of
   * times.
   */
  void asked(GossipPeer peer, List<Bytes> ids) {
    ids.stream().limit(settings.ihaveIdsMax()).distinct().forEach(id -> sendCached(peer, id));
  }

  private void sendCached(GossipPeer peer, Bytes id) {
    SignedMessage message = cache.forPeer(id, peer.id(), settings.retransmissionsMax());
    if (message != null && peer.wants(id)) {
      output.send(peer.id(), message);
    }
  }

  /** Handles IDONTWANT: the peer already has these messages. */
  void declined(GossipPeer peer, List<Bytes> ids) {
    ids.forEach(id -> peer.setUnwanted(id, settings.idontwantIdsMax()));
  }

  /**
   * Notifies the other peers in the mesh that a large message arrived from {@code sender}, so that
   * they need not send it.
   */
  void decline(GossipPeer sender, Bytes id, SignedMessage message) {
    if (message.wire().length() < settings.idontwantBytesMin()) {
      return;
    }
    for (GossipPeer peer : meshes.peers(message.topic())) {
      if (peer != sender && peer.protocol().hasIdontwant()) {
        output.idontwant(peer.id(), id);
      }
    }
  }

  /** Advertises recent messages to some peers outside each mesh. */
  void heartbeat(Predicate<GossipPeer> isServed) {
    for (Map.Entry<String, List<Bytes>> news : cache.gossip().entrySet()) {
      advertise(news.getKey(), news.getValue(), isServed);
    }
    cache.shift();
  }

  private void advertise(String topic, List<Bytes> ids, Predicate<GossipPeer> isServed) {
    List<GossipPeer> others = new ArrayList<>(index.peers(topic));
    others.removeIf(peer -> !peer.protocol().hasMesh() || meshes.peers(topic).contains(peer));
    others.removeIf(isServed.negate());
    Collections.shuffle(others, random);
    int count =
        Math.max(settings.gossipPeersMin(), (int) (settings.gossipFactor() * others.size()));
    for (GossipPeer peer : others.subList(0, Math.min(count, others.size()))) {
      List<Bytes> advertised = ids;
      if (ids.size() > settings.ihaveIdsMax()) {
        advertised = new ArrayList<>(ids);
        Collections.shuffle(advertised, random); // each peer gets another subset
        advertised = advertised.subList(0, settings.ihaveIdsMax());
      }
      output.ihave(peer.id(), new IHave(topic, advertised));
    }
  }
}
