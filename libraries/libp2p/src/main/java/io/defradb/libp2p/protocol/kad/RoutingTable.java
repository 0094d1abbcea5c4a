package io.defradb.libp2p.protocol.kad;

import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The Kademlia DHT routing table: holds responsive peers in k-buckets, one for each number of
 * leading key bits shared with this host. A full bucket rejects new peers, because those present
 * longest are most likely to stay. Of the 256 possible buckets only a few are ever used.
 */
final class RoutingTable {
  private final KadKey self;
  private final int bucketMax;
  private final TreeMap<Integer, Map<PeerId, KadKey>> buckets = new TreeMap<>();

  RoutingTable(KadKey self, int bucketMax) {
    this.self = self;
    this.bucketMax = bucketMax;
  }

  /** Adds a peer. Returns false if it is known already or its bucket is full. */
  boolean add(PeerId peer) {
    KadKey key = KadKey.of(peer);
    int bits = self.commonBits(key);
    if (bits == KadKey.BITS) {
      return false; // this host itself
    }
    Map<PeerId, KadKey> bucket = buckets.computeIfAbsent(bits, _ -> new LinkedHashMap<>());
    return bucket.size() < bucketMax && bucket.putIfAbsent(peer, key) == null;
  }

  /** Removes a peer that no longer responds. */
  void remove(PeerId peer) {
    int bits = self.commonBits(KadKey.of(peer));
    Map<PeerId, KadKey> bucket = buckets.get(bits);
    if (bucket != null && bucket.remove(peer) != null && bucket.isEmpty()) {
      buckets.remove(bits);
    }
  }

  boolean has(PeerId peer) {
    Map<PeerId, KadKey> bucket = buckets.get(self.commonBits(KadKey.of(peer)));
    return bucket != null && bucket.containsKey(peer);
  }

  int size() {
    return buckets.values().stream().mapToInt(Map::size).sum();
  }

  /** Returns the index of the deepest non-empty bucket, or -1 if the table is empty. */
  int deepestBucket() {
    return buckets.isEmpty() ? -1 : buckets.lastKey();
  }

  /** Returns at most {@code count} peers accepted by the filter, nearest to {@code key} first. */
  List<PeerId> closest(KadKey key, int count, Predicate<PeerId> filter) {
    List<Map.Entry<PeerId, KadKey>> all = new ArrayList<>();
    for (Map<PeerId, KadKey> bucket : buckets.values()) {
      Collection<Map.Entry<PeerId, KadKey>> entries = bucket.entrySet();
      entries.stream().filter(entry -> filter.test(entry.getKey())).forEach(all::add);
    }
    all.sort((a, b) -> key.compareDistance(a.getValue(), b.getValue()));
    return all.stream().limit(count).map(Map.Entry::getKey).toList();
  }
}
