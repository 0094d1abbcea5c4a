package io.defradb.multiformats;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Base64;

/**
 * Encodes and decodes multibase text (base32, base58btc, base64url), the string form of identifiers
 * such as CIDs, DocIDs, DIDs and public keys. A text starts with the letter of its encoding.
 */
public enum Multibase {
  /** RFC 4648, in lower case, without padding. */
  BASE32('b') {
    @Override
    String digits(byte[] bytes) {
      return Base32.encode(bytes);
    }

    @Override
    byte[] bytes(String digits) {
      return Base32.decode(digits);
    }
  },

  /** Bitcoin's alphabet. Encoding takes quadratic time, so use it for keys and not for content. */
  BASE58_BTC('z') {
    @Override
    String digits(byte[] bytes) {
      return Base58.encode(bytes);
    }

    @Override
    byte[] bytes(String digits) {
      return Base58.decode(digits);
    }
  },

  /** RFC 4648, section 5, without padding. */
  BASE64_URL('u') {
    @Override
    String digits(byte[] bytes) {
      return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    byte[] bytes(String digits) {
      byte[] bytes;
      try {
        bytes = Base64.getUrlDecoder().decode(digits);
      } catch (IllegalArgumentException e) {
        throw malformed();
      }
      if (!digits(bytes).equals(digits)) {
        throw malformed();
      }
      return bytes;
    }
  };

  private final char letter;

  Multibase(char letter) {
    this.letter = letter;
  }

  /** Returns the letter of the encoding, followed by the digits. */
  public String encode(byte[] bytes) {
    return letter + digits(bytes);
  }

  /** Decodes a text in any of these encodings. Throws {@code INVALID_ARGUMENT}. */
  public static byte[] decode(String text) {
    for (Multibase base : values()) {
      if (!text.isEmpty() && text.charAt(0) == base.letter) {
        return base.bytes(text.substring(1));
      }
    }
    throw malformed();
  }

  abstract String digits(byte[] bytes);

  abstract byte[] bytes(String digits);

  static DefraException malformed() {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, "selected encoding not supported");
  }
}
