package io.defradb.replication.protocol.keyexchange;

import io.defradb.crypto.AesGcm;
import io.defradb.crypto.Hkdf;
import io.defradb.crypto.Hmac;
import io.defradb.crypto.X25519;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;

/**
 * Encrypts and decrypts document encryption keys in transit between two peers, with AES-256-GCM
 * under a shared key, followed by HMAC-SHA256. The format is {@code nonce(12) | cipher text |
 * tag(16) | hmac(32)}. Messages are bound to both public keys and to the ID of the responder.
 */
final class KeySeal {
  private static final int AES_BYTES = 32;
  private static final int HMAC_BYTES = Hmac.BYTES;
  private static final int OVERHEAD = AesGcm.NONCE_BYTES + AesGcm.TAG_BYTES + HMAC_BYTES;

  private final byte[] aesKey;
  private final byte[] hmacKey;
  private final byte[] associated;

  private KeySeal(byte[] secret, Bytes requester, Bytes responder, PeerId answererId) {
    byte[] keys = Hkdf.derive(secret, new byte[0], new byte[0], AES_BYTES + HMAC_BYTES);
    aesKey = Arrays.copyOf(keys, AES_BYTES);
    hmacKey = Arrays.copyOfRange(keys, AES_BYTES, keys.length);
    byte[] names = joined(requester.unsafeArray(), answererId.bytes().unsafeArray());
    associated = joined(responder.unsafeArray(), Base64.getEncoder().encode(names));
  }

  /**
   * Creates the seal of the requesting peer. Throws INVALID_KEY.
   *
   * @param privateKey the requesting peer's key
   * @param responder public key in the response
   * @param answererId the responding peer
   */
  static KeySeal ofRequester(byte[] privateKey, Bytes responder, PeerId answererId) {
    Bytes requester = Bytes.wrap(X25519.publicKey(privateKey));
    byte[] secret = X25519.agree(privateKey, responder.unsafeArray());
    return new KeySeal(secret, requester, responder, answererId);
  }

  /**
   * Creates the seal of the responding peer. Throws INVALID_KEY.
   *
   * @param privateKey the responding peer's key
   * @param requester public key in the request
   * @param self the responding peer
   */
  static KeySeal ofResponder(byte[] privateKey, Bytes requester, PeerId self) {
    Bytes responder = Bytes.wrap(X25519.publicKey(privateKey));
    byte[] secret = X25519.agree(privateKey, requester.unsafeArray());
    return new KeySeal(secret, requester, responder, self);
  }

  /** Encrypts a text. {@code nonce} must not have been used with this seal before. */
  Bytes seal(byte[] nonce, Bytes plainText) {
    byte[] cipherText = AesGcm.seal(aesKey, nonce, associated, plainText.unsafeArray());
    byte[] sealed = joined(nonce, cipherText);
    return Bytes.wrap(joined(sealed, Hmac.sha256(hmacKey, sealed)));
  }

  /** Decrypts a message. Throws DECRYPTION_FAILED. */
  Bytes open(Bytes sealed) {
    int end = sealed.length() - HMAC_BYTES;
    if (sealed.length() < OVERHEAD) {
      throw failed();
    }
    byte[] body = sealed.slice(0, end).unsafeArray();
    byte[] given = sealed.slice(end, sealed.length()).unsafeArray();
    if (!MessageDigest.isEqual(Hmac.sha256(hmacKey, body), given)) {
      throw failed();
    }
    byte[] nonce = Arrays.copyOf(body, AesGcm.NONCE_BYTES);
    byte[] cipherText = Arrays.copyOfRange(body, AesGcm.NONCE_BYTES, body.length);
    return Bytes.wrap(AesGcm.open(aesKey, nonce, associated, cipherText));
  }

  private static DefraException failed() {
    return new DefraException(ErrorCode.DECRYPTION_FAILED, "verification with HMAC failed");
  }

  private static byte[] joined(byte[] first, byte[] second) {
    var out = new ByteArrayOutputStream(first.length + second.length);
    out.writeBytes(first);
    out.writeBytes(second);
    return out.toByteArray();
  }
}
