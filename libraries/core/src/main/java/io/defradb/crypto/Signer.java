package io.defradb.crypto;

import io.defradb.api.PublicApi;

/**
 * Creates digital signatures with one private key, and provides the matching public key. Safe for
 * use by many threads.
 */
@PublicApi
public interface Signer {
  /** Returns the public key that verifies the signatures. Its type determines the algorithm. */
  PublicKey publicKey();

  /**
   * Returns a signature in the form of blocks: DER for secp256k1 (over SHA-256 of {@code message},
   * low S), 64 bytes for Ed25519. Signatures are deterministic.
   */
  byte[] sign(byte[] message);
}
