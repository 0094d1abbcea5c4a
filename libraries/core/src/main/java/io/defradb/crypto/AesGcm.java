package io.defradb.crypto;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts with AES in Galois/Counter Mode, with keys of 16, 24 or 32 bytes. The
 * cipher text ends with a tag of 16 bytes. A nonce (12 bytes) must never be reused with the same
 * key. A failed decryption has the Go node's error message.
 */
public final class AesGcm {
  public static final int NONCE_BYTES = 12;
  public static final int TAG_BYTES = 16;

  private static final ThreadLocal<Cipher> CIPHER = ThreadLocal.withInitial(AesGcm::newCipher);

  private AesGcm() {}

  /**
   * Encrypts a message.
   *
   * @param aad additional data, authenticated but not encrypted; may be empty
   */
  public static byte[] seal(byte[] key, byte[] nonce, byte[] aad, byte[] plainText) {
    try {
      return run(Cipher.ENCRYPT_MODE, key, nonce, aad, plainText);
    } catch (GeneralSecurityException e) {
      throw new DefraException(ErrorCode.INVALID_KEY, "invalid encryption key", e);
    }
  }

  /**
   * Decrypts a message. Throws {@code DECRYPTION_FAILED} if the key, the nonce, the additional data
   * or any byte differs.
   */
  public static byte[] open(byte[] key, byte[] nonce, byte[] aad, byte[] cipherText) {
    try {
      return run(Cipher.DECRYPT_MODE, key, nonce, aad, cipherText);
    } catch (GeneralSecurityException e) {
      throw new DefraException(
          ErrorCode.DECRYPTION_FAILED, "cipher: message authentication failed", e);
    }
  }

  private static byte[] run(int mode, byte[] key, byte[] nonce, byte[] aad, byte[] input)
      throws GeneralSecurityException {
    GcmWarmUp.before(input.length);
    var secret = new SecretKeySpec(key, "AES");
    var parameters = new GCMParameterSpec(8 * TAG_BYTES, nonce);
    Cipher cipher = CIPHER.get();
    try {
      cipher.init(mode, secret, parameters);
    } catch (InvalidAlgorithmParameterException e) {
      // A cipher rejects the nonce that it used last, but recorded commits can share one. A new
      // cipher accepts it.
      cipher = newCipher();
      cipher.init(mode, secret, parameters);
    }
    cipher.updateAAD(aad);
    return cipher.doFinal(input);
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has AES-GCM", e);
    }
  }
}
