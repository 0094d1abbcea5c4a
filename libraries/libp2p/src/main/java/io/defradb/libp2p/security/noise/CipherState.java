package io.defradb.libp2p.security.noise;

import io.defradb.crypto.ChaChaPoly;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encrypts or decrypts the messages of one direction of a Noise session with ChaCha20-Poly1305,
 * holding the key and the nonce counter. The nonce is 4 zero bytes followed by an 8-byte
 * little-endian message counter.
 */
final class CipherState {
  static final byte[] NO_DATA = {};

  private final ChaChaPoly cipher;
  private final byte[] nonce = new byte[ChaChaPoly.NONCE_BYTES];
  private final ByteBuffer counter = ByteBuffer.wrap(nonce).order(ByteOrder.LITTLE_ENDIAN);
  private long count;

  CipherState(byte[] key) {
    this.cipher = new ChaChaPoly(key);
  }

  void seal(byte[] aad, byte[] plain, int from, int length, byte[] out, int outAt) {
    cipher.seal(next(), aad, plain, from, length, out, outAt);
  }

  /** Decrypts a message. Throws {@code DECRYPTION_FAILED}. */
  void open(byte[] aad, byte[] sealed, int from, int length, byte[] out, int outAt) {
    if (length < ChaChaPoly.TAG_BYTES) {
      throw new DefraException(
          ErrorCode.DECRYPTION_FAILED, "the Noise message has no authentication tag");
    }
    cipher.open(next(), aad, sealed, from, length, out, outAt);
  }

  private byte[] next() {
    if (count == -1) {
      throw new DefraException(ErrorCode.PEER_FAULT, "the nonces of a Noise key are exhausted");
    }
    counter.putLong(4, count++);
    return nonce;
  }
}
