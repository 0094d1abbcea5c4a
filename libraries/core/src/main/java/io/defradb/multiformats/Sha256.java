package io.defradb.multiformats;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Computes SHA-256 hashes of whole messages, 32 bytes each. Safe for use by many threads. Each
 * thread reuses one digest, because a new document needs twelve hashes.
 */
public final class Sha256 {
  private static final ThreadLocal<MessageDigest> DIGEST =
      ThreadLocal.withInitial(Sha256::newDigest);

  private Sha256() {}

  /** Returns a digest of its own to a caller whose message comes in parts. */
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  public static byte[] hash(byte[] bytes) {
    MessageDigest digest = DIGEST.get();
    digest.reset(); // discards the rest of a failed call
    return digest.digest(bytes);
  }
}
