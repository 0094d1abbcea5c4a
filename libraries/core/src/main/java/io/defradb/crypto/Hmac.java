package io.defradb.crypto;

import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes message authentication codes with HMAC-SHA-256 (RFC 2104). */
public final class Hmac {
  public static final int BYTES = 32;

  private static final String NAME = "HmacSHA256";

  private Hmac() {}

  /**
   * Returns the code of a message.
   *
   * @param key the key; not empty
   */
  public static byte[] sha256(byte[] key, byte[] message) {
    try {
      Mac mac = Mac.getInstance(NAME);
      mac.init(new SecretKeySpec(key, NAME));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every JDK has HMAC-SHA256", e);
    }
  }
}
