package io.defradb.crypto;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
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

  private final SecretKeySpec key;
  private final Cipher cipher;

  public ChaChaPoly(byte[] key) {
    this.key = new SecretKeySpec(key, "ChaCha20");
    try {
      this.cipher = Cipher.getInstance("ChaCha20-Poly1305");
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK since 11 has ChaCha20-Poly1305", e);
    }
  }

  /**
   * Encrypts a message and writes {@code length} + {@value #TAG_BYTES} bytes to {@code out} at
   * {@code outAt}.
   */
  public void seal(
      byte[] nonce, byte[] aad, byte[] plain, int from, int length, byte[] out, int outAt) {
    try {
      begin(Cipher.ENCRYPT_MODE, nonce, aad);
      cipher.doFinal(plain, from, length, out, outAt);
    } catch (GeneralSecurityException e) {
      throw new DefraException(ErrorCode.INVALID_KEY, "cannot encrypt", e);
    }
  }

  /**
   * Decrypts a message and writes {@code length} - {@value #TAG_BYTES} bytes to {@code out} at
   * {@code outAt}. Throws {@code DECRYPTION_FAILED} without writing anything.
   */
  public void open(
      byte[] nonce, byte[] aad, byte[] sealed, int from, int length, byte[] out, int outAt) {
    if (length < TAG_BYTES) {
      throw forged();
    }
    try {
      begin(Cipher.DECRYPT_MODE, nonce, aad);
      cipher.doFinal(sealed, from, length, out, outAt);
    } catch (AEADBadTagException e) {
      throw forged();
    } catch (GeneralSecurityException e) {
      throw new DefraException(ErrorCode.DECRYPTION_FAILED, "cannot decrypt", e);
    }
  }

  private void begin(int mode, byte[] nonce, byte[] aad) throws GeneralSecurityException {
    cipher.init(mode, key, new IvParameterSpec(nonce));
    cipher.updateAAD(aad);
  }

  private static DefraException forged() {
    return new DefraException(ErrorCode.DECRYPTION_FAILED, "cipher: message authentication failed");
  }
}
