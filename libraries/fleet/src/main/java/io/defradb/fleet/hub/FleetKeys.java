package io.defradb.fleet.hub;

import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.peer.PeerId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Stores the private keys of a fleet outside the database, so that they can really be deleted. */
public interface FleetKeys {
  /** Returns whether the private key of a public key is stored. This must be cheap. */
  boolean contains(PeerId publicKey);

  Optional<PrivateKey> find(PeerId publicKey);

  /** Stores a key durably. */
  void add(PrivateKey key);

  void remove(PeerId publicKey);

  /** Returns a store for a node whose data are in memory. */
  static FleetKeys inMemory() {
    Map<PeerId, PrivateKey> keys = new ConcurrentHashMap<>();
    return new FleetKeys() {
      @Override
      public boolean contains(PeerId publicKey) {
        return keys.containsKey(publicKey);
      }

      @Override
      public Optional<PrivateKey> find(PeerId publicKey) {
        return Optional.ofNullable(keys.get(publicKey));
      }

      @Override
      public void add(PrivateKey key) {
        keys.put(PeerId.of(key.publicKey()), key);
      }

      @Override
      public void remove(PeerId publicKey) {
        keys.remove(publicKey);
      }
    };
  }
}
