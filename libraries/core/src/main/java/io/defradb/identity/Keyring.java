package io.defradb.identity;

import io.defradb.api.PublicApi;
import java.util.List;
import java.util.Optional;

/**
 * Stores a node's secret keys by name, such as its libp2p peer key and its storage encryption key.
 */
@PublicApi
public interface Keyring {
  /** The node's peer key: 64 bytes, an Ed25519 seed and its public key. */
  String PEER_KEY = "peer-key";

  /** The AES key of the store: 16, 24 or 32 bytes. */
  String ENCRYPTION_KEY = "encryption-key";

  /** The private key of the node's identity, see {@link Identity#fromStored}. */
  String NODE_IDENTITY_KEY = "node-identity-key";

  /**
   * Returns the key, or empty if there is none with that name. Throws {@code DECRYPTION_FAILED} if
   * the secret is wrong, {@code INVALID_KEY} if the key is damaged.
   */
  Optional<byte[]> get(String name);

  /** Returns the keys that {@link #set} has replaced and kept. It fails like {@link #get}. */
  default List<byte[]> replaced(String name) {
    return List.of();
  }

  /** Adds or replaces a key. */
  void set(String name, byte[] key);

  /** Deletes a key, if it exists. */
  void delete(String name);

  /** Returns the names of all keys, sorted. This needs no secret. */
  List<String> names();
}
