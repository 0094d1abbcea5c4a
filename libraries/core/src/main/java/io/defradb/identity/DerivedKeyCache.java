package io.defradb.identity;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Derives the key that protects a keyring's files from the keyring's password, and caches the last
 * result. Files with the same salt thus need one derivation. All files can share a salt: they also
 * share the secret, so separate salts would not protect them. Safe for use by many threads.
 */
final class DerivedKeyCache {
  private static final int SALT_BYTES = 32;
  private static final int KEY_BYTES = 32;

  private final byte[] secret;
  private byte[] salt = {};
  private int iterations;
  private byte[] key = {};

  DerivedKeyCache(String secret) {
    this.secret = secret.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the salt of the cached key, or a new one if there is none or its length differs. */
  synchronized byte[] salt(RandomGenerator random) {
    if (salt.length == SALT_BYTES) {
      return salt.clone();
    }
    byte[] fresh = new byte[SALT_BYTES];
    random.nextBytes(fresh);
    return fresh;
  }

  /**
   * Returns the derived key, 32 bytes. This takes tens of milliseconds if salt or {@code rounds}
   * changed.
   */
  synchronized byte[] key(String algorithm, byte[] wantedSalt, int rounds) {
    if (rounds != iterations || !Arrays.equals(salt, wantedSalt)) {
      byte[] name = algorithm.getBytes(StandardCharsets.US_ASCII);
      byte[] input = Arrays.copyOf(name, name.length + 1 + wantedSalt.length);
      System.arraycopy(wantedSalt, 0, input, name.length + 1, wantedSalt.length);
      var pbkdf2 = new PKCS5S2ParametersGenerator(new SHA512Digest());
      pbkdf2.init(secret, input, rounds);
      key = ((KeyParameter) pbkdf2.generateDerivedParameters(KEY_BYTES * Byte.SIZE)).getKey();
      salt = wantedSalt.clone();
      iterations = rounds;
    }
    return key.clone();
  }
}
