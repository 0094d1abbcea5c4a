package io.defradb.crypto;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The ChaCha20-Poly1305 cipher (RFC 8439) that encrypts libp2p Noise connections. An instance has
 * one key and serves one direction of a connection. The cipher text ends with a tag of {@value
 * #TAG_BYTES} bytes. Each message needs a new nonce. Not thread-safe.
 */
public final class ChaChaPoly {
  public static final int KEY_BYTES = 32;
  public static final int NONCE_BYTES = 12;
  public static final int TAG_BYTES = 16;

  /** Encrypted to get the first block of the key stream, which is the key of the authenticator. */
  private static final byte[] FIRST_BLOCK = new byte[64];

  private final SecretKeySpec key;
  private final Cipher cipher;
  private final byte[] tagKey = new byte[FIRST_BLOCK.length];

  public ChaChaPoly(byte[] key) {
    this.key = new SecretKeySpec(key, "ChaCha20");
    try {
      this.cipher = Cipher.getInstance("ChaCha20");
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK since 11 has ChaCha20", e);
    }
  }

  /**
   * Encrypts a message and writes {@code length} + {@value #TAG_BYTES} bytes to {@code out} at
   * {@code outAt}.
   */
  public void seal(
      byte[] nonce, byte[] aad, byte[] plain, int from, int length, byte[] out, int outAt) {
    try {
      begin(Cipher.ENCRYPT_MODE, nonce);
      cipher.doFinal(plain, from, length, out, outAt);
    } catch (GeneralSecurityException e) {
      throw new DefraException(ErrorCode.INVALID_KEY, "cannot encrypt", e);
    }
    System.arraycopy(tag(aad, out, outAt, length), 0, out, outAt + length, TAG_BYTES);
  }

  /**
   * Decrypts a message and writes {@code length} - {@value #TAG_BYTES} bytes to {@code out} at
   * {@code outAt}. Throws {@code DECRYPTION_FAILED} without writing anything.
   */
  public void open(
      byte[] nonce, byte[] aad, byte[] sealed, int from, int length, byte[] out, int outAt) {
    int plainBytes = length - TAG_BYTES;
    if (plainBytes < 0) {
      throw forged();
    }
    try {
      begin(Cipher.DECRYPT_MODE, nonce);
      byte[] given = Arrays.copyOfRange(sealed, from + plainBytes, from + length);
      if (!MessageDigest.isEqual(tag(aad, sealed, from, plainBytes), given)) {
        throw forged();
      }
      cipher.doFinal(sealed, from, plainBytes, out, outAt);
    } catch (GeneralSecurityException e) {
      throw new DefraException(ErrorCode.DECRYPTION_FAILED, "cannot decrypt", e);
    }
  }

  private void begin(int mode, byte[] nonce) throws GeneralSecurityException {
    cipher.init(mode, key, new ChaCha20ParameterSpec(nonce, 0));
    cipher.update(FIRST_BLOCK, 0, FIRST_BLOCK.length, tagKey, 0);
  }

  private byte[] tag(byte[] aad, byte[] text, int from, int length) {
    var authenticator = new Poly1305(tagKey);
    authenticator.update(aad, 0, aad.length);
    authenticator.update(text, from, length);
    authenticator.update(aad.length, length);
    return authenticator.tag();
  }

  private static DefraException forged() {
    return new DefraException(ErrorCode.DECRYPTION_FAILED, "cipher: message authentication failed");
  }
}
