package io.defradb.libp2p.protocol.kad;

import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory store of the Kademlia DHT records that this host keeps for other peers: public keys
 * and provider records. Public keys are stored under {@code /pk/<peer id>} and are self-certifying.
 * Bounded; the oldest records are evicted.
 */
final class KadRecordStore {
  /** Maximum number of keys with providers. */
  static final int KEYS_MAX = 8192;

  private static final int VALUES_MAX = 1024;

  /** Maximum number of providers of a key. */
  private static final int PROVIDERS_MAX = 20;

  /** Maximum number of providers whose addresses are stored. */
  private static final int PEERS_MAX = 4096;

  private static final Bytes PK = Bytes.utf8("/pk/");

  private final Map<Bytes, KadRecord> values = new LinkedHashMap<>();

  /** The providers of each key, with the time of their last announcement. */
  private final Map<Bytes, Map<PeerId, Long>> providers = new LinkedHashMap<>();

  /** The last announced addresses, once for all keys of a provider. */
  private final Map<PeerId, PeerAddresses> peers = new LinkedHashMap<>();

  /** Stores a self-certifying record; returns false if it is invalid. */
  boolean put(KadRecord record) {
    if (!isKeyOfItsPeer(record)) {
      return false;
    }
    values.put(record.key(), record);
    dropOldest(values, VALUES_MAX);
    return true;
  }

  @Nullable KadRecord value(Bytes key) {
    return values.get(key);
  }

  void provide(Bytes key, PeerAddresses provider, long now) {
    Map<PeerId, Long> known = providers.remove(key);
    if (known == null) {
      known = new LinkedHashMap<>();
    }
    putLast(known, provider.id(), now, PROVIDERS_MAX);
    putLast(providers, key, known, KEYS_MAX);
    putLast(peers, provider.id(), provider, PEERS_MAX);
  }

  /** Makes an entry the newest one, and removes the oldest one if there are too many. */
  private static <K, V> void putLast(Map<K, V> map, K key, V value, int countMax) {
    map.remove(key);
    map.put(key, value);
    dropOldest(map, countMax);
  }

  /**
   * Returns the providers of a key, the one that announced it last first. The addresses of some may
   * be unknown.
   */
  List<PeerAddresses> providers(Bytes key, long now) {
    List<PeerAddresses> fresh = new ArrayList<>();
    providers
        .getOrDefault(key, Map.of())
        .forEach((peer, since) -> {
          if (now - since < Kademlia.PROVIDER_TTL.toNanos()) {
            fresh.add(peers.getOrDefault(peer, new PeerAddresses(peer, List.of())));
          }
        });
    return fresh.reversed();
  }

  private static boolean isKeyOfItsPeer(KadRecord record) {
    Bytes key = record.key();
    boolean isNamed = key.length() > PK.length() && key.slice(0, PK.length()).equals(PK);
    try {
      return isNamed
          && PeerId.ofKeyMessage(record.value())
              .equals(new PeerId(key.slice(PK.length(), key.length())));
    } catch (DefraException e) {
      return false;
    }
  }

  private static <K, V> void dropOldest(Map<K, V> map, int countMax) {
    if (map.size() > countMax) {
      var oldest = map.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
  }
}
