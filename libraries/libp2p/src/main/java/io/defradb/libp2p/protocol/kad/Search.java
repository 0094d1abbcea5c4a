package io.defradb.libp2p.protocol.kad;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds the goal and the results of one Kademlia DHT query: for a peer, for the providers of a key,
 * or for the peers closest to a key. Used on the host's event loop only.
 */
final class Search {
  private final KadMessage request;
  private final @Nullable PeerId target;
  private final int providersMax;
  private final Map<PeerId, PeerAddresses> found = new LinkedHashMap<>();
  private final CompletableFuture<Search> result = new CompletableFuture<>();
  private List<PeerAddresses> closest = List.of();

  private Search(KadMessage.Type type, Bytes key, @Nullable PeerId target, int providersMax) {
    this.request = KadMessage.request(type, key);
    this.target = target;
    this.providersMax = providersMax;
  }

  static Search ofPeer(PeerId target) {
    return new Search(KadMessage.Type.FIND_NODE, target.bytes(), target, 0);
  }

  static Search ofPeers(Bytes key) {
    return new Search(KadMessage.Type.FIND_NODE, key, null, 0);
  }

  /** Creates a search that ends when {@code max} providers are found. */
  static Search ofProviders(Bytes key, int max) {
    return new Search(KadMessage.Type.GET_PROVIDERS, key, null, max);
  }

  /** Returns the message to send to each peer. */
  KadMessage request() {
    return request;
  }

  /** Returns the stage that completes with this search at its end. */
  CompletableFuture<Search> result() {
    return result;
  }

  /** Returns the peer or the providers that were found. */
  List<PeerAddresses> found() {
    return List.copyOf(found.values());
  }

  /** Returns the nearest peers that responded. */
  List<PeerAddresses> closest() {
    return closest;
  }

  /** Processes a reported provider. */
  void provider(PeerAddresses provider) {
    if (found.size() < providersMax) {
      found.merge(provider.id(), provider, (old, next) -> old.addresses().isEmpty() ? next : old);
      if (found.size() == providersMax) {
        result.complete(this);
      }
    }
  }

  /** Processes a reported peer with its addresses, and returns whether it is the target. */
  boolean peer(PeerAddresses peer) {
    boolean isTarget = peer.id().equals(target);
    if (isTarget) {
      found.put(peer.id(), peer);
      result.complete(this);
    }
    return isTarget;
  }

  /** Ends the search with what was found so far. */
  void end(List<PeerAddresses> nearest) {
    if (!result.isDone()) {
      closest = nearest;
      result.complete(this);
    }
  }
}
