package io.defradb.identity;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.engines.RFC3394WrapEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts the content of a keyring file: one secret key, protected by a password, as
 * a compact JWE. Its form is {@code header.wrappedKey.iv.cipherText.tag} in base64url. Format and
 * error messages are the Go node's.
 */
final class KeyFile {
  private static final String ALGORITHM = "PBES2-HS512+A256KW";
  private static final int ITERATIONS = 10_000;
  private static final int ITERATIONS_MAX = 1_000_000;
  private static final int KEY_BYTES = 32;
  private static final int IV_BYTES = 12;
  private static final int TAG_BYTES = 16;

  private static final String FAILED = "jwe.Decrypt: failed to decrypt any of the recipients";
  private static final String WRONG_PASSWORD =
      FAILED
          + " (last error = jwe.Decrypt: tried 1 keys, but failed to match any of the keys with"
          + " recipient (last error = jwe.Decrypt: decryption failed: failed to decrypt key: failed"
          + " to unwrap key: key unwrap: failed to unwrap key))";
  private static final String NOTHING_SEALED =
      FAILED
          + " (last error = jwe.Decrypt: tried 1 keys, but failed to match any of the keys with"
          + " recipient (last error = failed to find matching recipient))";
  private static final String MALFORMED = "jwe.Decrypt: failed to parse message";

  private KeyFile() {}

  static String seal(byte[] key, DerivedKeyCache secret, RandomGenerator random) {
    byte[] salt = secret.salt(random);
    byte[] contentKey = bytes(random, KEY_BYTES);
    byte[] iv = bytes(random, IV_BYTES);
    String header =
        encode(
            ("{\"alg\":\""
                    + ALGORITHM
                    + "\",\"enc\":\"A256GCM\",\"p2c\":"
                    + ITERATIONS
                    + ",\"p2s\":\""
                    + encode(salt)
                    + "\"}")
                .getBytes(StandardCharsets.US_ASCII));
    var wrapper = wrapper(true, secret, salt, ITERATIONS);
    byte[] wrapped = wrapper.wrap(contentKey, 0, contentKey.length);
    byte[] sealed;
    try {
      sealed = gcm(true, contentKey, iv, header, key);
    } catch (InvalidCipherTextException e) {
      throw new AssertionError("encryption does not verify a tag", e);
    }
    int split = sealed.length - TAG_BYTES;
    return String.join(
        ".",
        header,
        encode(wrapped),
        encode(iv),
        encode(Arrays.copyOf(sealed, split)),
        encode(Arrays.copyOfRange(sealed, split, sealed.length)));
  }

  /**
   * Decrypts a key. Throws {@code DECRYPTION_FAILED}, or {@code INVALID_KEY} if the file is
   * damaged.
   */
  static byte[] open(String file, DerivedKeyCache secret) {
    String[] parts = file.strip().split("\\.", -1);
    if (parts.length != 5) {
      throw damaged(MALFORMED);
    }
    Map<String, @Nullable Object> header = header(parts[0]);
    if (!ALGORITHM.equals(header.get("alg"))
        || !"A256GCM".equals(header.get("enc"))
        || !(header.get("p2c") instanceof Double iterations)
        || !(header.get("p2s") instanceof String salt)
        || iterations < 1
        || iterations > ITERATIONS_MAX) {
      throw damaged(MALFORMED);
    }
    if (parts[3].isEmpty()) { // the Go node writes empty keys, but cannot read them
      throw failed(NOTHING_SEALED);
    }
    byte[] wrapped = decode(parts[1]);
    byte[] contentKey;
    try {
      contentKey =
          wrapper(false, secret, decode(salt), iterations.intValue())
              .unwrap(wrapped, 0, wrapped.length);
    } catch (InvalidCipherTextException e) {
      throw failed(WRONG_PASSWORD);
    }
    byte[] cipherText = decode(parts[3]);
    byte[] tag = decode(parts[4]);
    byte[] sealed = Arrays.copyOf(cipherText, cipherText.length + tag.length);
    System.arraycopy(tag, 0, sealed, cipherText.length, tag.length);
    try {
      return gcm(false, contentKey, decode(parts[2]), parts[0], sealed);
    } catch (InvalidCipherTextException | IllegalArgumentException e) {
      throw damaged(FAILED);
    }
  }

  private static RFC3394WrapEngine wrapper(
      boolean isWrapping, DerivedKeyCache secret, byte[] salt, int iterations) {
    var wrapper = new RFC3394WrapEngine(AESEngine.newInstance());
    wrapper.init(isWrapping, new KeyParameter(secret.key(ALGORITHM, salt, iterations)));
    return wrapper;
  }

  private static byte[] gcm(boolean isSealing, byte[] key, byte[] iv, String header, byte[] input)
      throws InvalidCipherTextException {
    var cipher = GCMBlockCipher.newInstance(AESEngine.newInstance());
    byte[] aad = header.getBytes(StandardCharsets.US_ASCII);
    cipher.init(isSealing, new AEADParameters(new KeyParameter(key), 8 * TAG_BYTES, iv, aad));
    byte[] output = new byte[cipher.getOutputSize(input.length)];
    int at = cipher.processBytes(input, 0, input.length, output, 0);
    cipher.doFinal(output, at);
    return output;
  }

  private static Map<String, @Nullable Object> header(String part) {
    try {
      return JoseJson.parseObject(decode(part));
    } catch (IOException e) {
      throw damaged(MALFORMED);
    }
  }

  private static byte[] bytes(RandomGenerator random, int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] decode(String text) {
    try {
      return Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw damaged(MALFORMED);
    }
  }

  private static DefraException failed(String text) {
    return new DefraException(ErrorCode.DECRYPTION_FAILED, text);
  }

  private static DefraException damaged(String text) {
    return new DefraException(ErrorCode.INVALID_KEY, text);
  }
}
