package io.defradb.libp2p.security.noise;

import io.defradb.crypto.ChaChaPoly;
import io.defradb.crypto.Hkdf;
import io.defradb.multiformats.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Holds the SHA-256 transcript hash and the derived keys during a Noise handshake, and encrypts and
 * decrypts its fields (Noise specification, section 5.2).
 */
final class SymmetricState {
  private static final int HASH_BYTES = 32;

  private byte[] chainingKey;
  private byte[] hash;
  private @Nullable CipherState cipher;

  /** Creates the state. {@code name} is the protocol name, at most 32 characters. */
  SymmetricState(String name) {
    this.hash = Arrays.copyOf(name.getBytes(StandardCharsets.US_ASCII), HASH_BYTES);
    this.chainingKey = hash;
    mixHash(CipherState.NO_DATA); // the prologue
  }

  byte[] hash() {
    return hash.clone();
  }

  void mixHash(byte[] data) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(hash);
    hash = digest.digest(data);
  }

  void mixKey(byte[] secret) {
    byte[][] keys = derive(secret);
    chainingKey = keys[0];
    cipher = new CipherState(keys[1]);
  }

  /** Encrypts data, or returns it unchanged while there is no key. */
  byte[] encryptAndHash(byte[] plain) {
    byte[] sealed = plain;
    if (cipher != null) {
      sealed = new byte[plain.length + ChaChaPoly.TAG_BYTES];
      cipher.seal(hash, plain, 0, plain.length, sealed, 0);
    }
    mixHash(sealed);
    return sealed;
  }

  /**
   * Decrypts data, or returns it unchanged while there is no key. Throws {@code DECRYPTION_FAILED}.
   */
  byte[] decryptAndHash(byte[] sealed) {
    byte[] plain = sealed;
    if (cipher != null) {
      plain = new byte[Math.max(0, sealed.length - ChaChaPoly.TAG_BYTES)];
      cipher.open(hash, sealed, 0, sealed.length, plain, 0);
    }
    mixHash(sealed);
    return plain;
  }

  /** Returns the keys for the messages of the initiator and of the responder. */
  CipherState[] split() {
    byte[][] keys = derive(CipherState.NO_DATA);
    return new CipherState[] {new CipherState(keys[0]), new CipherState(keys[1])};
  }

  /** Derives two keys (Noise specification, 4.3). */
  private byte[][] derive(byte[] secret) {
    byte[] keys = Hkdf.derive(secret, chainingKey, CipherState.NO_DATA, 2 * HASH_BYTES);
    return new byte[][] {
      Arrays.copyOf(keys, HASH_BYTES), Arrays.copyOfRange(keys, HASH_BYTES, keys.length)
    };
  }
}
