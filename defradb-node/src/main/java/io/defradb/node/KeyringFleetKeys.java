package io.defradb.node;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.fleet.hub.FleetKeys;
import io.defradb.identity.Keyring;
import io.defradb.libp2p.peer.PeerId;
import java.util.Optional;

/** Stores a fleet's private keys in the node's keyring, each under a name with its public key. */
record KeyringFleetKeys(Keyring keyring) implements FleetKeys {
  private static String name(PeerId publicKey) {
    return "fleet-key-" + publicKey;
  }

  @Override
  public boolean contains(PeerId publicKey) {
    return keyring.names().contains(name(publicKey));
  }

  @Override
  public Optional<PrivateKey> find(PeerId publicKey) {
    return keyring.get(name(publicKey)).map(raw -> PrivateKey.of(KeyType.ED25519, raw));
  }

  @Override
  public void add(PrivateKey key) {
    PeerId publicKey = PeerId.of(key.publicKey());
    if (keyring.get(name(publicKey)).isEmpty()) { // the keyring would keep a copy of a replaced key
      keyring.set(name(publicKey), key.raw().toArray());
    }
  }

  @Override
  public void remove(PeerId publicKey) {
    keyring.delete(name(publicKey));
  }
}
