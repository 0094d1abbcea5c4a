package io.defradb.crypto;

import io.defradb.api.PublicApi;
import io.defradb.multiformats.Bytes;
import java.util.random.RandomGenerator;

/**
 * A private key, which signs messages. {@code toString} never shows the secret.
 *
 * <p>{@link #raw()} has 32 bytes for secp256k1 and 64 (seed, then public key) for Ed25519.
 */
@PublicApi
public sealed interface PrivateKey extends Signer permits Secp256k1PrivateKey, Ed25519PrivateKey {
  Bytes raw();

  /**
   * Returns a signature in the form of JWTs: r and s with 32 bytes each, or the 64 bytes of
   * Ed25519.
   */
  byte[] signCompact(byte[] message);

  default KeyType type() {
    return publicKey().type();
  }

  /**
   * Parses the output of {@link #raw()}, for Ed25519 also a seed of 32 bytes alone. Throws {@code
   * INVALID_KEY}.
   */
  static PrivateKey of(KeyType type, byte[] raw) {
    return switch (type) {
      case SECP256K1 -> Secp256k1PrivateKey.of(raw);
      case ED25519 -> Ed25519PrivateKey.of(raw);
      case SECP256R1 -> throw KeyType.unsupported(type.word());
    };
  }

  /**
   * Generates a new key.
   *
   * @param random a cryptographic source
   */
  static PrivateKey generate(KeyType type, RandomGenerator random) {
    byte[] secret = new byte[32];
    do {
      random.nextBytes(secret);
    } while (type == KeyType.SECP256K1 && !Secp256k1.isSecret(secret));
    return of(type, secret);
  }
}
