package io.defradb.identity;

import io.defradb.api.PublicApi;
import io.defradb.crypto.HexText;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * The credentials with which a user or node signs commits and bearer tokens: a private key and its
 * decentralized identifier (DID).
 */
@PublicApi
public record Identity(PrivateKey privateKey, String did) {

  public static Identity of(PrivateKey privateKey) {
    return new Identity(privateKey, DidKey.of(privateKey.publicKey()));
  }

  /**
   * Generates a new identity.
   *
   * @param random a cryptographic source
   */
  public static Identity generate(KeyType type, RandomGenerator random) {
    return of(PrivateKey.generate(type, random));
  }

  /** Parses a raw private key in hexadecimal. Throws {@code INVALID_KEY}. */
  public static Identity parse(KeyType type, String hex) {
    return of(PrivateKey.of(type, HexText.parse(hex)));
  }

  /**
   * Parses the value of {@link Keyring#NODE_IDENTITY_KEY}: {@code <key type>:} and the raw private
   * key. Without the prefix it is a secp256k1 key.
   */
  public static Identity fromStored(byte[] stored) {
    for (KeyType type : KeyType.values()) {
      byte[] prefix = storedPrefix(type);
      if (startsWith(stored, prefix)) {
        byte[] raw = Arrays.copyOfRange(stored, prefix.length, stored.length);
        return of(PrivateKey.of(type, raw));
      }
    }
    return of(PrivateKey.of(KeyType.SECP256K1, stored));
  }

  /** Returns the input of {@link #fromStored}, with the prefix. */
  public byte[] toStored() {
    byte[] prefix = storedPrefix(privateKey.type());
    byte[] raw = privateKey.raw().toArray();
    byte[] stored = Arrays.copyOf(prefix, prefix.length + raw.length);
    System.arraycopy(raw, 0, stored, prefix.length, raw.length);
    return stored;
  }

  /** Returns the DID, never the private key. */
  @Override
  public String toString() {
    return did;
  }

  /** Returns the bytes with which {@link #toStored} begins. */
  public static byte[] storedPrefix(KeyType type) {
    return (type.word() + ":").getBytes(StandardCharsets.US_ASCII);
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }
}
