package io.defradb.crypto;

import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/** Derives keys from a secret with HKDF-SHA-256 (RFC 5869). */
public final class Hkdf {
  private Hkdf() {}

  /**
   * Derives a key.
   *
   * @param salt the salt; may be empty
   * @param info the context; may be empty
   * @param bytes length of the key, at most 255 * 32
   */
  public static byte[] derive(byte[] secret, byte[] salt, byte[] info, int bytes) {
    var generator = new HKDFBytesGenerator(new SHA256Digest());
    generator.init(new HKDFParameters(secret, salt, info));
    byte[] key = new byte[bytes];
    generator.generateBytes(key, 0, bytes);
    return key;
  }
}
