package io.defradb.node;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.hub.FleetKeys;
import io.defradb.identity.FileKeyring;
import io.defradb.identity.Identity;
import io.defradb.identity.Keyring;
import io.defradb.keyring.SystemKeyring;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Loads a node's cryptographic keys from its keyring: the store's encryption key, the signing
 * identity and the libp2p peer key. Missing ones are generated and stored. Without a keyring there
 * are none, except an identity for this run in development mode.
 *
 * @param encryption {@code null} = the store is not encrypted
 * @param identity {@code null} = the node has no identity and signs nothing
 * @param peer key of the node's peer ID; {@code null} = the network is disabled
 * @param account key of the SourceHub account; {@code null} = SourceHub is not used
 * @param fleet stores the key of a fleet that this node founds
 */
record NodeKeys(
    @Nullable Bytes encryption,
    @Nullable Identity identity,
    @Nullable PrivateKey peer,
    @Nullable PrivateKey account,
    FleetKeys fleet) {
  private static final Logger LOG = Loggers.get("cli");
  private static final int AES_BYTES = 32;

  static NodeKeys open(NodeConfig config, SecureRandom random) {
    Keyring keyring = keyring(config.keys());
    KeyType identityType = config.keys().defaultType();
    if (keyring == null) {
      return new NodeKeys(
          null,
          config.isDevelopment() ? Identity.generate(identityType, random) : null,
          config.net().isEnabled() ? PrivateKey.generate(KeyType.ED25519, random) : null,
          null,
          FleetKeys.inMemory());
    }
    PrivateKey account =
        config.acp().usesSourceHub()
            ? accountKey(keyring, config.acp().sourceHub().keyName())
            : null;
    PrivateKey peer = peerKey(keyring, config.net().isEnabled(), random);
    Bytes encryption = config.store().isEncrypted() ? encryptionKey(keyring, random) : null;
    return new NodeKeys(
        encryption,
        identity(keyring, identityType, random),
        peer,
        account,
        new KeyringFleetKeys(keyring));
  }

  /**
   * Reads the encryption key without generating any key; {@code null} = the store is not encrypted.
   */
  static @Nullable Bytes storedEncryption(NodeConfig config) {
    Keyring keyring = keyring(config.keys());
    return keyring == null || !config.store().isEncrypted()
        ? null
        : Bytes.wrap(
            keyring
                .get(Keyring.ENCRYPTION_KEY)
                .orElseThrow(() -> FileKeyring.notFound().with("Name", Keyring.ENCRYPTION_KEY)));
  }

  /** Stores a new encryption key in the keyring, and returns the keys with it. */
  NodeKeys replaceEncryption(NodeConfig config, Bytes key) {
    Objects.requireNonNull(keyring(config.keys())).set(Keyring.ENCRYPTION_KEY, key.toArray());
    return new NodeKeys(key, identity, peer, account, fleet);
  }

  static @Nullable Keyring keyring(NodeConfig.Keys keys) {
    String namespace = keys.systemKeyring();
    if (namespace != null) {
      return SystemKeyring.open(namespace, new DaemonThreads("keyring"));
    }
    NodeConfig.KeyringFolder folder = keys.keyring();
    return folder == null ? null : folder.opener().get();
  }

  /** Returns the peer key. It is generated in any case, but read only if there is a network. */
  private static @Nullable PrivateKey peerKey(
      Keyring keyring, boolean isNeeded, SecureRandom random) {
    if (!keyring.names().contains(Keyring.PEER_KEY) && keyring.get(Keyring.PEER_KEY).isEmpty()) {
      PrivateKey made = PrivateKey.generate(KeyType.ED25519, random);
      keyring.set(Keyring.PEER_KEY, made.raw().toArray());
      LOG.info("generated peer key");
      return isNeeded ? made : null;
    }
    if (!isNeeded) {
      return null;
    }
    byte[] stored = keyring.get(Keyring.PEER_KEY).orElseThrow();
    return read(Keyring.PEER_KEY, () -> PrivateKey.of(KeyType.ED25519, stored));
  }

  private static PrivateKey accountKey(Keyring keyring, String name) {
    byte[] stored =
        keyring
            .get(name)
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_CONFIG,
                    "the keyring lacks the key of the SourceHub account: add it with defradb keyring import",
                    "Name",
                    name));
    return read(name, () -> PrivateKey.of(KeyType.SECP256K1, stored));
  }

  /** Reads a key; an error names the key that cannot be used. */
  private static <T> T read(String name, Supplier<T> key) {
    try {
      return key.get();
    } catch (DefraException e) {
      throw FileKeyring.damaged(name, e);
    }
  }

  private static Bytes encryptionKey(Keyring keyring, SecureRandom random) {
    Optional<byte[]> stored = keyring.get(Keyring.ENCRYPTION_KEY);
    if (stored.isPresent()) {
      int length = stored.get().length;
      if (length != 16 && length != 24 && length != AES_BYTES) {
        throw new DefraException(
            ErrorCode.INVALID_KEY,
            "During OpenKeyRegistry err: Encryption key's length should be"
                + "either 16, 24, or 32 bytes");
      }
      return Bytes.wrap(stored.get());
    }
    byte[] made = new byte[AES_BYTES];
    random.nextBytes(made);
    keyring.set(Keyring.ENCRYPTION_KEY, made);
    LOG.info("generated encryption key");
    return Bytes.wrap(made);
  }

  private static Identity identity(Keyring keyring, KeyType type, SecureRandom random) {
    Optional<byte[]> stored = keyring.get(Keyring.NODE_IDENTITY_KEY);
    if (stored.isPresent()) {
      Identity identity = read(Keyring.NODE_IDENTITY_KEY, () -> Identity.fromStored(stored.get()));
      if (!Bytes.wrap(identity.toStored()).equals(Bytes.wrap(stored.get()))) {
        keyring.set(Keyring.NODE_IDENTITY_KEY, identity.toStored());
      }
      return identity;
    }
    Identity made = Identity.generate(type, random);
    keyring.set(Keyring.NODE_IDENTITY_KEY, made.toStored());
    return made;
  }
}
