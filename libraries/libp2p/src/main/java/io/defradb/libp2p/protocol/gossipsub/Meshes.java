package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.peer.Envelope;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Maintains the gossipsub mesh of each subscribed topic, the few peers with which full messages are
 * exchanged, by grafting and pruning peers. See gossipsub v1.0, "Topic membership", and v1.1,
 * "Prune backoff and peer exchange" and "Outbound mesh quotas". If enough peers are available, a
 * mesh has between {@link GossipSettings#degreeMin} and {@link GossipSettings#degreeMax} of them.
 */
final class Meshes {
  /** Heartbeats to wait after a back-off before grafting the peer again, as in go-libp2p-pubsub. */
  private static final int BACKOFF_SLACK_HEARTBEATS = 2;

  private final GossipSettings settings;
  private final TopicIndex index;
  private final GossipOutput output;
  private final LongSupplier clock;
  private final Random random;
  private final Backoffs backoffs;
  private final Map<String, Set<GossipPeer>> byTopic = new HashMap<>();

  Meshes(
      GossipSettings settings,
      TopicIndex index,
      GossipOutput output,
      LongSupplier clock,
      RandomGenerator random) {
    this.settings = settings;
    this.index = index;
    this.output = output;
    this.clock = clock;
    this.random = new Random(random.nextLong());
    this.backoffs =
        new Backoffs(Duration.ofNanos(settings.heartbeat().toNanos() * BACKOFF_SLACK_HEARTBEATS));
  }

  Set<String> topics() {
    return byTopic.keySet();
  }

  boolean isJoined(String topic) {
    return byTopic.containsKey(topic);
  }

  /** Returns a live view of the mesh; empty if the topic is not subscribed. */
  Set<GossipPeer> peers(String topic) {
    return byTopic.getOrDefault(topic, Set.of());
  }

  /** Creates the mesh of a newly subscribed topic, grafting the {@code preferred} peers first. */
  void join(String topic, Set<GossipPeer> preferred) {
    byTopic.put(topic, new LinkedHashSet<>());
    graftSome(topic, settings.degree(), preferred::contains);
    graftSome(topic, settings.degree(), peer -> true);
  }

  void leave(String topic) {
    Set<GossipPeer> mesh = byTopic.remove(topic);
    if (mesh != null) {
      for (GossipPeer peer : mesh) {
        sendPrune(peer, topic, settings.leaveBackoff(), List.of());
      }
    }
  }

  /**
   * Handles a new subscriber. If the mesh has too few peers, the subscriber is grafted at once
   * instead of at the next heartbeat.
   */
  void peerJoined(GossipPeer peer, String topic) {
    Set<GossipPeer> mesh = peers(topic);
    if (isJoined(topic) && mesh.size() < settings.degreeMin() && isCandidate(peer, topic)) {
      graft(peer, topic);
    }
  }

  void peerLeft(GossipPeer peer, String topic) {
    Set<GossipPeer> mesh = byTopic.get(topic);
    if (mesh != null) {
      mesh.remove(peer);
    }
  }

  void forget(GossipPeer peer) {
    byTopic.values().forEach(mesh -> mesh.remove(peer));
  }

  /** Handles GRAFT: the peer added this host to its mesh and requests the same. */
  void grafted(GossipPeer peer, String topic) {
    Set<GossipPeer> mesh = byTopic.get(topic);
    if (mesh == null || mesh.contains(peer)) {
      return; // no response, as it would reveal which topics this host subscribes to
    }
    boolean isBackingOff = backoffs.isOpen(topic, peer.id(), clock.getAsLong());
    boolean isFull = mesh.size() >= settings.degreeMax() && !peer.isOutbound();
    if (isBackingOff || isFull || !peer.protocol().hasMesh()) {
      sendPrune(peer, topic, settings.pruneBackoff(), isFull ? exchange(peer, topic) : List.of());
    } else {
      mesh.add(peer);
    }
  }

  /**
   * Handles PRUNE: the peer removed this host from its mesh. Returns whether the peer was in the
   * mesh of this host.
   */
  boolean pruned(GossipPeer peer, Prune prune) {
    Set<GossipPeer> mesh = byTopic.get(prune.topic());
    if (mesh == null) {
      return false;
    }
    Duration backoff =
        prune.backoffSeconds() <= 0
            ? settings.pruneBackoff()
            : Duration.ofSeconds(Math.min(prune.backoffSeconds(), Backoffs.MAX.toSeconds()));
    backoffs.begin(prune.topic(), peer.id(), backoff, clock.getAsLong());
    return mesh.remove(peer);
  }

  /** Adds peers to meshes that are too small and removes some from those that are too large. */
  void heartbeat() {
    backoffs.forgetEnded(clock.getAsLong());
    for (String topic : List.copyOf(byTopic.keySet())) {
      int size = peers(topic).size();
      if (size < settings.degreeMin()) {
        graftSome(topic, settings.degree(), peer -> true);
      } else if (size > settings.degreeMax()) {
        dropSome(topic);
      } else {
        long outbound = peers(topic).stream().filter(GossipPeer::isOutbound).count();
        int missing = (int) Math.max(0, settings.outboundMin() - outbound);
        graftSome(topic, size + missing, GossipPeer::isOutbound);
      }
    }
  }

  private void graftSome(String topic, int sizeWanted, Predicate<GossipPeer> filter) {
    int missing = sizeWanted - peers(topic).size();
    if (missing <= 0) {
      return;
    }
    List<GossipPeer> candidates = new ArrayList<>();
    for (GossipPeer peer : index.peers(topic)) {
      if (filter.test(peer) && isCandidate(peer, topic)) {
        candidates.add(peer);
      }
    }
    Collections.shuffle(candidates, random);
    candidates.stream().limit(missing).forEach(peer -> graft(peer, topic));
  }

  private boolean isCandidate(GossipPeer peer, String topic) {
    return peer.protocol().hasMesh()
        && !peers(topic).contains(peer)
        && backoffs.isOver(topic, peer.id(), clock.getAsLong());
  }

  private void graft(GossipPeer peer, String topic) {
    peers(topic).add(peer);
    output.graft(peer.id(), topic);
  }

  /**
   * Reduces the mesh to the target degree, but keeps the minimum number of peers that this host
   * dialled.
   */
  private void dropSome(String topic) {
    List<GossipPeer> dropped = new ArrayList<>(peers(topic));
    Collections.shuffle(dropped, random);
    dropped.sort((a, b) -> Boolean.compare(b.isOutbound(), a.isOutbound()));
    List<GossipPeer> kept = new ArrayList<>();
    while (kept.size() < settings.outboundMin() && dropped.get(0).isOutbound()) {
      kept.add(dropped.remove(0));
    }
    Collections.shuffle(dropped, random);
    dropped.subList(0, settings.degree() - kept.size()).clear();
    for (GossipPeer peer : dropped) {
      Set<GossipPeer> mesh = byTopic.get(topic);
      if (mesh != null) {
        mesh.remove(peer);
      }
      sendPrune(peer, topic, settings.pruneBackoff(), exchange(peer, topic));
    }
  }

  private void sendPrune(
      GossipPeer peer, String topic, Duration backoff, List<Prune.PrunedPeer> others) {
    backoffs.begin(topic, peer.id(), backoff, clock.getAsLong());
    long seconds = peer.protocol().hasPeerExchange() ? backoff.toSeconds() : 0;
    output.prune(peer.id(), new Prune(topic, others, seconds));
  }

  /**
   * Returns other peers of the topic, with their signed records, as alternatives for a pruned peer.
   */
  private List<Prune.PrunedPeer> exchange(GossipPeer pruned, String topic) {
    if (!pruned.protocol().hasPeerExchange()) {
      return List.of();
    }
    List<GossipPeer> others = new ArrayList<>(index.peers(topic));
    others.removeIf(peer -> peer == pruned || !peer.protocol().hasMesh());
    Collections.shuffle(others, random);
    return others.stream().limit(Prune.PEERS_MAX).map(this::introduce).toList();
  }

  private Prune.PrunedPeer introduce(GossipPeer peer) {
    Optional<Envelope> signed = output.signedRecord(peer.id());
    return new Prune.PrunedPeer(
        peer.id().bytes(), signed.map(Envelope::encode).orElse(Bytes.EMPTY));
  }
}
