package io.defradb.crypto;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * The algorithms of the key pairs that identify users and sign commits, such as secp256k1 and
 * Ed25519.
 */
@PublicApi
public enum KeyType {
  SECP256K1("secp256k1", "ES256K"),
  ED25519("ed25519", "EdDSA"),
  /** Supported only for parsing and naming keys, not for signatures. */
  SECP256R1("secp256r1", "");

  private final String word;
  private final String algorithm;

  KeyType(String word, String algorithm) {
    this.word = word;
    this.algorithm = algorithm;
  }

  /** Returns the name in tokens, keyring files and settings. */
  public String word() {
    return word;
  }

  /** Returns the name of the signature algorithm in blocks and JWT headers. */
  public String algorithm() {
    return algorithm;
  }

  /** Returns the type with the given name; throws {@code INVALID_KEY} if it is unknown. */
  public static KeyType byWord(String word) {
    for (KeyType type : values()) {
      if (type.word.equals(word)) {
        return type;
      }
    }
    throw unsupported(word);
  }

  static DefraException unsupported(String word) {
    return new DefraException(ErrorCode.INVALID_KEY, "unsupported key type", "KeyType", word);
  }
}
